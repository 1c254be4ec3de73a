import { sized } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { flipBits } from './closed-log.js';
import { ENGINES } from './wal-directory.js';

const PROBES = sized({ smallest: 40, full: 400 });

test.each(ENGINES)(
  'many flipped bits in every file of %s are noticed, or change nothing',
  { timeout: 900_000 },
  async (engine) => {
    expect((await flipBits(PROBES, engine)).get('damaged')).toBeGreaterThan(PROBES / 2);
  },
);
