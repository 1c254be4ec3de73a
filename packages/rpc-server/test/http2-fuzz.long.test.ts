// The same as in the quick tier, many times as often.
import { sized } from '@understudy/testbed';
import { it } from 'vitest';
import { fuzzHttp2 } from './http2-fuzz.js';

it('random bytes may end an HTTP/2 connection, but never cause an internal error', { timeout: 600_000 }, () =>
  fuzzHttp2(sized({ smallest: 2_000, full: 20_000 })),
);
