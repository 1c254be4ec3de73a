import { existsSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { AlarmType } from '@understudy/mvcc';
import { CompactionRequest, LeaseGrantRequest } from '@understudy/protocol';
import { StoreError, type StoreWrite } from '@understudy/store';
import { copyLiveDirectory } from '@understudy/testbed';
import { describe, expect, it, vi } from 'vitest';
import { commands } from '../src/commands/table.js';
import { writeBatch } from '../src/store/store-calls.js';
import { contentOf, overwrite, type Replica, replica, storeKeyOf, until } from './replicas.js';

const change = (write: StoreWrite) => (own: Replica) => writeBatch(own.ordered, [write], true);
const first = async (own: Replica, ending: string) => (await own.files(ending))[0] as string;
const SURPLUS = change({ type: 'put', key: storeKeyOf(5, 7), value: Uint8Array.of(1) });

describe('the ordered store is rebuilt, and loses nothing, after', () => {
  it.each<[string, (own: Replica) => Promise<unknown>]>([
    ['a flipped bit in a table', (own) => own.corrupt(51)],
    ['a zeroed sector of a table', async (own) => overwrite(await first(own, '.ldb'), 0, new Uint8Array(512))],
    ['the deletion of a table', async (own) => rm(await first(own, '.ldb'))],
    ['the deletion of a value file', async (own) => rm(await first(own, '.values'))],
    ['a flipped bit in its log', async (own) => overwrite(await first(own, '.log'), 30, Buffer.from('??'))],
    ['damage to its CURRENT', (own) => overwrite(join(own.directory.current, 'CURRENT'), 0, Buffer.from('?'))],
    ['the deletion of its whole directory', (own) => rm(own.directory.current, { recursive: true })],
    ['the deletion of the file that names it', (own) => rm(join(own.root, 'CURRENT'))],
    ['the loss of a lease', change({ type: 'del', key: Uint8Array.of(0x10, 2, 0, 0, 0, 0, 0, 0, 0, 7) })],
    [
      'a foreign row in a table of the host',
      change({ type: 'put', key: Uint8Array.of(2, 9), value: Uint8Array.of(1) }),
    ],
    ['the return of a deleted version', SURPLUS],
  ])('%s', async (_name, damage) => {
    const [own, peer] = [await replica(), await replica()];
    await own.apply(commands.leaseGrant, LeaseGrantRequest.create({ id: 7n, ttl: 60 }));
    own.state.mvcc.alarms.raise(1, AlarmType.noSpace);
    await own.flush();
    const before = own.directory.current;
    own.repairFrom(peer);
    await damage(own);
    await own.state.integrity.verify();
    await own.healthy();
    expect(existsSync(before)).toBe(false);
    await own.restart();
    for (let n = 0; n < 100; n++) expect(own.read(n)).toEqual(contentOf(n));
    expect([own.state.mvcc.leaseIds(), own.state.mvcc.alarms.list().length, own.state.version]).toEqual([[7n], 1, 4]);
  });
});

describe('a rebuild', () => {
  it('does not happen to an intact store', async () => {
    const own = await replica();
    await own.state.integrity.verify();
    expect(own.state.integrity.status()).toMatchObject({ failedChecks: 0, verifiedAtMs: expect.any(Number) });
  });

  it('takes the flush that a corrupt store has refused', async () => {
    const own = await replica();
    own.ordered.batch = (_writes, _options, done) => done(new StoreError('corrupted', 'bad block'));
    await own.fill(100, 110);
    await own.flush();
    await own.healthy();
    await own.restart();
    for (let n = 0; n < 110; n++) expect(own.read(n)).toEqual(contentOf(n));
  });

  it('goes on beside writes and compactions, and a crash meanwhile keeps all that was reported durable', async () => {
    const own = await replica(3000);
    const crashed = await replica(0);
    const before = own.directory.current;
    vi.spyOn(own.disk, 'verifyOpenStore').mockResolvedValueOnce('a fault');
    const verified = own.state.integrity.verify();
    await until(async () =>
      expect((await readdir(own.root)).filter((name) => name.startsWith('state-'))).toHaveLength(2),
    );
    let durableIndex = 0;
    let rounds = 0;
    // The former directory stays as a crash would have left it.
    vi.spyOn(own.directory, 'markCurrentDamaged').mockImplementationOnce(async () => {
      durableIndex = own.state.durable.index;
      await crashed.state.close();
      copyLiveDirectory(own.root, crashed.root);
    });
    for (; own.directory.current === before; rounds++) {
      await own.fill(100 * (rounds % 30), 100 * (rounds % 30) + 100);
      await own.apply(commands.compact, CompactionRequest.create({ revision: own.state.mvcc.revision }));
      await own.flush();
    }
    await verified;
    await own.healthy();
    expect(rounds).toBeGreaterThan(1);
    await own.restart();
    await crashed.open();
    expect(crashed.state.durable.index).toBe(durableIndex);
    for (let n = 0; n < 3000; n += 7) expect([own.read(n), crashed.read(n)]).toEqual([contentOf(n), contentOf(n)]);
  });

  it('keeps the former directory until the last record is repaired', async () => {
    const [own, peer] = [await replica(), await replica()];
    const table = await own.corrupt(51);
    await own.state.integrity.verify();
    await until(() => expect(own.state.integrity.status().verifiedAtMs).not.toBeNull());
    await own.state.integrity.verify();
    expect(existsSync(table)).toBe(true);
    own.repairFrom(peer);
    await own.healthy();
    expect(existsSync(table)).toBe(false);
  });

  it('lets a backup that has begun run to its end', async () => {
    const own = await replica();
    const view = await own.state.openExport();
    await SURPLUS(own);
    await own.state.integrity.verify();
    await until(() => expect(own.corruption).toBeNull());
    let records = 0;
    for await (const batch of view.batches()) records += batch.length;
    view.close();
    expect(records).toBe(view.sum.records);
    await own.healthy();
  });

  it('waits for free space', async () => {
    const own = await replica();
    const freeBytes = vi.spyOn(own.disk, 'freeBytes').mockResolvedValue(1000);
    await SURPLUS(own);
    await own.state.integrity.verify();
    await own.flush();
    expect(freeBytes).toHaveBeenCalled();
    expect((await readdir(own.root)).filter((name) => name.startsWith('state-'))).toHaveLength(1);
    expect(own.corruption?.missingBytes).toBeGreaterThan(0);
  });
});
