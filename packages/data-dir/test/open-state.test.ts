/** A kept LevelDB log may hold the last copy of records that the opened state lacks. */

import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { StateDirectory } from '@understudy/state-machine';
import type { WalLevel } from '@understudy/wal-level';
import { expect, it } from 'vitest';
import { addFiles, directoryWith, filesIn } from '../../cluster/test/files.js';
import { openState } from '../src/open-state.js';

const KEPT = '000001.kept.log';
const logger = { debug() {}, info() {}, warn() {}, error() {} };

/** Makes the empty state of a single member, with a kept log. */
async function stateWithKeptLog() {
  const dataDir = await directoryWith({});
  const directory = dataDirectoryOf(dataDir);
  const start = async (firstIndex: number): Promise<void> => {
    const log = {
      pendingInstall: null,
      recovering: null,
      firstIndex: () => firstIndex,
      lastIndex: () => 9,
    } as WalLevel;
    const context = { log, known: { self: 1, members: [] } };
    const state = await openState({ directory, logger, onFlush() {} }, { dataDir, electionTimeoutMs: 1000 }, context);
    await state.close();
  };
  await start(1);
  const { current } = await StateDirectory.open(directory.state);
  await addFiles(current, { [KEPT]: 'records' });
  return { start, readKept: async () => (await filesIn(current))[KEPT] };
}

it('a kept log is deleted if the Raft log continues from the state', async () => {
  const { start, readKept } = await stateWithKeptLog();
  await start(1);
  expect(await readKept()).toBeUndefined();
});

it('a kept log stays if the state ends before the Raft log begins', async () => {
  const { start, readKept } = await stateWithKeptLog();
  await expect(start(5)).rejects.toThrow('the state is at 0; the log begins at 5');
  expect(await readKept()).toBe('records');
});
