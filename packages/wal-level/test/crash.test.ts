/** @module-tag campaign */

import { sized } from '@understudy/testbed';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  EMPTY_MODEL,
  type ModelLog,
  outline,
  outlineOf,
  perform,
  SMALL_LOG,
  someWork,
  type Work,
} from './log-model.js';
import { MEMORY_ENGINES, MemoryDisk, MemoryProcess, SegmentDisk } from './memory-log.js';

/**
 * Runs random work in random steps, stops the process (or the power) anywhere, starts again, and so on. The log found
 * must be one that the work had made it, at or after the last acknowledgement; it must never look damaged.
 */
function crashProperty(makeDisk: () => MemoryDisk | SegmentDisk, powerCut: boolean, paranoid: boolean) {
  const life = fc.record({
    work: fc.array(fc.record({ work: someWork, steps: fc.nat(6) }), { maxLength: 15 }),
    kept: fc.nat(4),
    torn: fc.double({ min: 0, max: 1, noNaN: true }),
    highWaterSynced: fc.boolean(),
  });
  return fc.property(fc.array(life, { minLength: 1, maxLength: 5 }), (lives) => {
    const disk = makeDisk();
    let process = new MemoryProcess(disk).open({ ...SMALL_LOG, paranoid });
    let model: ModelLog = EMPTY_MODEL;
    for (const { work, kept, torn, highWaterSynced } of lives) {
      // models[i] is the log once the first i writes are done.
      const models = [model];
      let acknowledged = 0;
      for (const { work: next, steps } of work) {
        model = perform(process.log, model, next, (error) => {
          expect(error).toBeNull();
          acknowledged += 1;
        });
        models.push(model);
        for (let step = 0; step < steps; step++) process.queue.step();
      }
      process.kill();
      // A write that includes its sync can be torn by both.
      if (disk instanceof SegmentDisk) disk.medium.crash((length) => Math.round(torn * length));
      else if (powerCut) disk.medium.crash(kept);
      if (powerCut) {
        if (highWaterSynced) disk.highWater.sync();
        disk.highWater.crash();
      }
      process = new MemoryProcess(disk).open({ ...SMALL_LOG, paranoid, rebooted: powerCut });
      expect(process.error).toBeNull();
      expect(process.loaded?.verdict).toBe('clean');
      const found = outlineOf(process);
      const at = models.findIndex((candidate, i) => i >= acknowledged && outline(candidate) === found);
      expect(at, `log ${found} after ${acknowledged} of ${models.length - 1}`).toBeGreaterThanOrEqual(0);
      const { hardState } = process.log;
      expect(hardState.commit).toBeLessThanOrEqual(models.at(-1)?.hardState.commit ?? 0);
      model = { ...(models[at] as ModelLog), hardState };
    }
  });
}

/** Writes one batch after the other, and at the last acknowledgement drops everything that is not synced. */
function expectDurable(disk: MemoryDisk | SegmentDisk, batches: readonly (readonly Work[])[]): void {
  const process = new MemoryProcess(disk).open(SMALL_LOG);
  let model = EMPTY_MODEL;
  for (const batch of batches) {
    const results: (Error | null)[] = [];
    for (const work of batch) model = perform(process.log, model, work, (error) => results.push(error));
    while (results.length < batch.length) expect(process.queue.step()).toBe(true);
    expect(results).toEqual(batch.map(() => null));
  }
  process.kill();
  if (disk instanceof SegmentDisk) disk.medium.crash(() => 0);
  else disk.medium.crash(0);
  disk.highWater.crash();
  const restarted = new MemoryProcess(disk).open({ ...SMALL_LOG, rebooted: true });
  expect(restarted.loaded?.verdict, JSON.stringify(batches)).toBe('clean');
  expect(outlineOf(restarted), JSON.stringify(batches)).toBe(outline(model));
}

describe.each(MEMORY_ENGINES)('a log on %s', (_name, makeDisk) => {
  test('survives crashes of its process at any step', async () => {
    await fc.assert(crashProperty(makeDisk, false, false), { numRuns: sized({ smallest: 30, full: 300 }) });
  });

  test('survives power cuts at any step', async () => {
    await fc.assert(crashProperty(makeDisk, true, false), { numRuns: sized({ smallest: 30, full: 300 }) });
  });

  test('survives power cuts at any step with the paranoid option', async () => {
    await fc.assert(crashProperty(makeDisk, true, true), { numRuns: sized({ smallest: 15, full: 150 }) });
  });

  // Random cuts rarely find one missing sync, since the sync of the next batch covers it. This does not rely on a seed.
  test.each(['append', 'replace', 'snapshot', 'vote'] as const)(
    'keeps each %s, in a batch of any size, if the power fails right after its acknowledgement',
    (kind) => {
      for (let count = 1; count <= 64; count++) {
        const write = { kind, count, back: count, size: 40 };
        const append = { ...write, kind: 'append' } as const;
        expectDurable(makeDisk(), [[append], [write]]);
        expectDurable(makeDisk(), [[append, write]]);
      }
    },
  );
});

test('an unacknowledged batch that survived a crash is part of the log', () => {
  const disk = new MemoryDisk();
  const process = new MemoryProcess(disk).open();
  const work = { kind: 'append', count: 3, back: 0, size: 10 } as const;
  let acknowledged = false;
  perform(process.log, EMPTY_MODEL, work, () => {
    acknowledged = true;
  });
  process.queue.step();
  process.queue.step();
  process.kill();
  expect(acknowledged).toBe(false);
  expect(new MemoryProcess(disk).open().log.lastIndex()).toBe(3);
});
