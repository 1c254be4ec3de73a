import { expect, test } from 'vitest';
import { flipBits } from './closed-log.js';
import { ENGINES } from './wal-directory.js';

test.each(ENGINES)(
  'hundreds of flipped bits in every file of %s are noticed, or change nothing',
  { timeout: 300_000 },
  async (engine) => {
    expect((await flipBits(400, engine)).get('damaged')).toBeGreaterThan(200);
  },
);
