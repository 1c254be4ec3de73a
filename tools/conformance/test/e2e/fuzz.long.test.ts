/** Random calls to etcd and to this server, a thousand a seed: most to etcd 3.7, the others to the one in PATH. */
import { delimiter } from 'node:path';
import { etcdTools, lacks, sized } from '@understudy/testbed';
import { afterAll, beforeAll, describe, test, vi } from 'vitest';
import { expectEqual } from '../fuzzing.js';

const SEEDS = Array.from({ length: sized({ smallest: 3, full: 20 }) }, (_, index) => 101 + index);
const TO_ETCD_3_7 = sized({ smallest: 2, full: 15 });
const BUILD_TIMEOUT_MS = 900_000;

describe.skipIf(lacks('go'))('random calls have the same answers from etcd 3.7 and from this server', () => {
  beforeAll(async () => {
    vi.stubEnv('PATH', `${await etcdTools()}${delimiter}${process.env['PATH']}`);
  }, BUILD_TIMEOUT_MS);
  afterAll(() => {
    vi.unstubAllEnvs();
  });

  test('so has every number of every request at its extremes', { timeout: 300_000 }, () => expectEqual(1, 'extremes'));

  test.each(SEEDS.slice(0, TO_ETCD_3_7))('seed %i', { timeout: 180_000 }, (seed) => expectEqual(seed, 1000));
});

describe.skipIf(lacks('etcd'))(
  'random calls have the same answers from the installed etcd and from this server',
  () => {
    test.each(SEEDS.slice(TO_ETCD_3_7))('seed %i', { timeout: 180_000 }, (seed) => expectEqual(seed, 1000));
  },
);
