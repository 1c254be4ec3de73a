/** A directory that has lost its records and its high-water record, and kept its identity. */
import { readdir, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { inspectLog, type WalEngine } from '../src/index.js';
import { newHighWaterFile, SLOT_BYTES } from '../src/records/high-water.js';
import { hardStateOf, writeOf } from './memory-log.js';
import { append, close, ENGINES, HIGH_WATER, openLog, temporaryDirectory } from './wal-directory.js';

async function afterLoss(engine: WalEngine): Promise<string> {
  const directory = await temporaryDirectory();
  const log = await openLog(directory, { engine });
  await append(log, writeOf({ hardState: hardStateOf(2, 5, 0) }));
  await close(log);
  for (const name of ['log', 'segments', ...HIGH_WATER])
    await rm(join(directory, name), { recursive: true, force: true });
  return directory;
}

describe.each(ENGINES)('a log on %s that is lost with its high-water record', (engine) => {
  test('has no proven vote, also at the next start', async () => {
    const directory = await afterLoss(engine);
    const log = await openLog(directory, { recover: true });
    expect(log.recovering?.voteProven).toBe(false);
    await close(log);
    expect((await openLog(directory)).recovering?.voteProven).toBe(false);
  });

  test('gets no new high-water record from a start that is refused', async () => {
    const directory = await afterLoss(engine);
    await expect(openLog(directory)).rejects.toMatchObject({ code: 'damaged' });
    expect((await readdir(directory)).filter((name) => HIGH_WATER.includes(name))).toEqual([]);
  });

  test('has no proven vote if an earlier release has made a new high-water record', async () => {
    const directory = await afterLoss(engine);
    for (const name of HIGH_WATER) await writeFile(join(directory, name), newHighWaterFile().subarray(0, SLOT_BYTES));
    expect((await inspectLog(directory)).recovery?.voteProven).toBe(false);
    expect((await openLog(directory, { recover: true })).recovering?.voteProven).toBe(false);
  });
});
