import { expect, test } from 'vitest';
import { flipBits } from './closed-log.js';
import { ENGINES } from './wal-directory.js';

test.each(ENGINES)(
  'many flipped bits in every file of %s are noticed, or change nothing',
  { timeout: 900_000 },
  async (engine) => {
    // CI runs this file, and has time for the full number on one engine only.
    const probes = engine === 'level' ? 100 : 400;
    expect((await flipBits(probes, engine)).get('damaged')).toBeGreaterThan(probes / 2);
  },
);
