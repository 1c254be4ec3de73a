import fs from 'node:fs';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { expect, onTestFinished, test, vi } from 'vitest';
import { WalLevel } from '../src/index.js';

test('neither a new segment nor an append writes on the event loop', async () => {
  const directory = fs.mkdtempSync(join(tmpdir(), 'wal-'));
  const writeSync = vi.spyOn(fs, 'writeSync');
  syncBuiltinESMExports();
  onTestFinished(() => {
    writeSync.mockRestore();
    syncBuiltinESMExports();
    fs.rmSync(directory, { recursive: true });
  });
  const log = await WalLevel.open({ directory }, { identity: { memberId: 1, clusterId: 1 }, engine: 'segments' });
  const hardState = { term: 1, vote: 1, commit: 0 };
  await promisify(log.append).call(log, { hardState, entries: [], snapshot: null, mustSync: true });
  await log[Symbol.asyncDispose]();
  expect(writeSync).not.toHaveBeenCalled();
});
