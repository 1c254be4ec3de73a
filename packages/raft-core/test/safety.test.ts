/** @module-tag campaign */
import { describe, expect, it } from 'vitest';
import { chaosRuns, seen, VARIANTS } from './safety-runs.js';

describe('safety if members lose acknowledged entries', () => {
  it.each(VARIANTS.slice(0, 2))('holds while they recover, and the cluster converges: %s', async (_, options) => {
    await chaosRuns(options, 25, 2500, 20_261, { noticed: true });
    expect(seen.damages / seen.runs).toBeGreaterThan(1);
    expect(seen.recoveries / seen.runs).toBeGreaterThan(0.3);
  });

  it('is lost if they do not detect it', async () => {
    const [, options] = VARIANTS[0] as (typeof VARIANTS)[number];
    await expect(chaosRuns(options, 200, 2500, 20_262, { noticed: false })).rejects.toThrow();
  });
});

describe('safety under chaos', () => {
  it.each(VARIANTS)(
    'one leader per term, no applied entry is lost, no read is stale, the cluster converges: %s',
    async (_, options) => {
      await chaosRuns(options, 25, 2500, 20_260);
    },
  );

  it('the random faults have covered the intended cases', () => {
    expect(seen.elections / seen.runs).toBeGreaterThan(3);
    expect(seen.reads / seen.runs).toBeGreaterThan(3);
    expect(seen.applied / seen.runs).toBeGreaterThan(15);
    expect(seen.configurations / seen.runs).toBeGreaterThan(2);
    expect(seen.rested / seen.runs).toBeGreaterThan(0.8);
  });
});
