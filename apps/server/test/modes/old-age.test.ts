// A whole server whose counters cross the limits of 32 bits, or are near that of a double; and its longest times.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { type RecordsSum, raiseRevision } from '@understudy/mvcc';
import type { SnapshotMeta } from '@understudy/raft-core';
import { crc32c, openLevelStore } from '@understudy/store';
import { completed, writeBatch } from '@understudy/store/testing';
import { WalLevel } from '@understudy/wal-level';
import { expect, it, onTestFinished, vi } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { resolveConfig } from '../../src/config/config.js';
import { FLAG_GROUPS } from '../../src/config/flags/flag-groups.js';
import { startLoneServer } from '../lone-server.js';

const APPLIED_KEY = Uint8Array.of(0x01);
const MVCC_PREFIX = 0x10;

/** Gives a stopped member this index, term and revision. The applied record is a version byte, JSON and a checksum. */
async function makeOld(dataDir: string, age: number): Promise<void> {
  const states = join(dataDir, 'member', 'state');
  const store = await openLevelStore(join(states, (await readFile(join(states, 'CURRENT'), 'utf8')).trim()));
  const young = Buffer.from(store.getSync(APPLIED_KEY) ?? []);
  const applied = JSON.parse(young.subarray(1, -4).toString()) as SnapshotMeta & { recordsSum: RecordsSum };
  const { sum, write } = raiseRevision(store, MVCC_PREFIX, applied.recordsSum, age - 2);
  const meta = { index: age, term: age, confState: applied.confState };
  const json = JSON.stringify({ ...applied, ...meta, recordsSum: sum });
  const old = Buffer.concat([young.subarray(0, 1), Buffer.from(json), Buffer.alloc(4)]);
  old.writeUInt32LE(crc32c(old.subarray(0, -4)), old.length - 4);
  await writeBatch(store, [write, { type: 'put', key: APPLIED_KEY, value: old }], true);
  await completed((done) => store.close(done));
  const log = await WalLevel.open({ directory: join(dataDir, 'member', 'wal') });
  const hardState = { term: age, vote: 0, commit: age };
  await completed((done) => log.append({ hardState, entries: [], snapshot: meta, mustSync: true }, done));
  await completed((done) => log.close(done));
}

async function serve(flags: readonly string[]) {
  const lone = await startLoneServer(flags);
  const client = new Client({ endpoints: [lone.clientUrl] });
  onTestFinished(async () => {
    await client.close();
    await lone.end();
  });
  return { lone, client };
}

it.for([2 ** 31 - 2, 2 ** 32 - 2, 2 ** 52 - 2])('serves from index, term and revision %i on', async (age) => {
  const flags = ['--ballast-bytes=0', '--snapshot-count=4', '--snapshot-catchup-entries=2'];
  const { lone, client } = await serve(flags);
  await client.put('key', 'young');
  await lone.server.stop();
  await makeOld(lone.dataDir, age);
  for (const start of [0, 1]) {
    await lone.restart(flags);
    for (let put = 1; put <= 10; put++) await client.put('key', `${age + 10 * start + put}`);
  }
  await client.compact(age + 5);
  await lone.restart(flags);
  const { kv } = await client.get('key', { revision: age + 7 });
  expect([kv?.modRevision, Buffer.from(kv?.value ?? []).toString()]).toEqual([age + 7, `${age + 7}`]);
  await expect(client.get('key', { revision: age + 4 })).rejects.toThrow('compacted');
  const status = await client.maintenance.status(lone.clientUrl);
  expect([status.header?.revision, status.raftTerm]).toEqual([age + 20, age + 3]);
  expect(status.raftIndex).toBeGreaterThan(age + 20);
});

it('sets no timer that overflows, with the longest times that its flags and calls take', async () => {
  const usual = ['--ballast-bytes=0', '--feature-gates=CompactHashCheck=true'];
  const isTaken = (flag: string): boolean => {
    try {
      const parsed = parseCommandLine([...usual, flag], {}, '0.0.0');
      return parsed.kind === 'run' && resolveConfig(parsed.flags, false) !== undefined;
    } catch {
      return false;
    }
  };
  const timed = FLAG_GROUPS.flatMap(({ flags }) => flags).filter(({ value }) => /duration|length|^ms$/.test(value));
  const flags = timed.flatMap(({ name }) => [`--${name}=100000h`, `--${name}=720h`].find(isTaken) ?? []);
  expect(flags).toContain('--auto-compaction-retention=100000h');
  const warn = vi.spyOn(process, 'emitWarning');
  onTestFinished(() => warn.mockRestore());
  const { client } = await serve([...usual, ...flags]);
  const { id } = await client.lease.grant(9_000_000_000);
  const renewed = vi.fn();
  client.lease.keepAlive(id).on('renewed', renewed);
  await expect.poll(() => renewed.mock.calls.length).toBe(1);
  await client.put('key', 'value', { lease: id });
  expect(warn.mock.calls).toEqual([]);
});
