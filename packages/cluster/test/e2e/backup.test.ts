import { cpSync } from 'node:fs';
import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { type RunningReplica, startReplica } from '../../src/index.js';
import { MemoryDatabase } from '../../src/state/memory-database.js';
import { directoryWith, filesIn } from '../files.js';
import { type Machine, machines, PATIENCE, startAll, Words } from '../machines.js';

const SLOW = { tags: ['slow'] };
const WAIT = { timeoutMs: PATIENCE.timeout };

const running = ({ replica }: Machine) => replica as RunningReplica<Words>;
const newFile = async () => join(await directoryWith({}), 'backup');
const addOnce = (machine: Machine, word: string) => running(machine).propose(Buffer.from(word), { ...WAIT, id: word });
const wordsOn = ({ replica }: Machine) => replica.read(({ list }) => [...list], WAIT);
const waits = ({ replica }: Machine, reason: RegExp) =>
  expect.poll(() => replica.status().waitsFor, PATIENCE).toMatch(reason);

/** To a replica, this is a user's database. */
async function openDatabase(directory: string) {
  const words = new Words();
  return Object.assign(await MemoryDatabase.open(words, directory), { words });
}

async function backupOf(word: string, version = 0) {
  const [source] = await machines(1);
  const restoreFrom = await newFile();
  await startAll([source], { version });
  await addOnce(source, word);
  const status = running(source).status();
  await running(source).backup(restoreFrom, WAIT);
  await source.replica.stop();
  return { restoreFrom, status };
}

it('a restore repeats no term that the former cluster used after the backup', async () => {
  const [former] = await machines(1);
  const [restored] = await machines(1);
  const restoreFrom = await newFile();
  await startAll([former]);
  await running(former).backup(restoreFrom, WAIT);
  for (let elections = 0; elections < 3; elections++) {
    await former.replica.stop();
    await startAll([former]);
  }
  await startAll([restored], { restoreFrom });
  expect(running(restored).status().term).toBeGreaterThan(running(former).status().term);
});

it('a restore keeps the state, the version and the ids, and happens once', async () => {
  const { restoreFrom, status } = await backupOf('saved', 2);
  const [a] = await machines(1);
  await expect(a.start({ restoreFrom, version: 1 })).rejects.toThrow(/^version: /);
  await startAll([a], { restoreFrom, version: 2 });
  expect(running(a).status().term).toBeGreaterThan(status.term);
  expect(running(a).status().appliedIndex).toBeGreaterThan(status.appliedIndex);
  expect(await a.replica.members.list(WAIT)).toMatchObject([{ url: a.url }]);
  expect([await addOnce(a, 'later'), await addOnce(a, 'saved')]).toEqual([2, 1]);
  await a.replica.stop();
  await rm(restoreFrom);
  await a.start({ restoreFrom, version: 2 });
  expect(await wordsOn(a)).toEqual(['saved', 'later']);
});

it('a bad file is refused with the reason, and nothing is written', async () => {
  const { restoreFrom } = await backupOf('saved');
  const [a] = await machines(1);
  const intact = await readFile(restoreFrom);
  const expectRefusal = async (reason: RegExp, options = {}): Promise<void> => {
    await expect(a.start({ restoreFrom, ...options })).rejects.toMatchObject({
      code: 'invalid-argument',
      message: expect.stringMatching(reason),
    });
    expect(await filesIn(a.directory)).toEqual({});
  };
  await expectRefusal(/backup of a state in memory, but this app has a database/, { state: openDatabase });
  await expectRefusal(/^restoreFrom: .*JSON/, {
    state: () => Object.assign(new Words(), { restore: () => JSON.parse('') }),
  });
  await expectRefusal(/no such file/, { restoreFrom: `${restoreFrom}.missing` });
  for (const [reason, content] of [
    [/truncated/, intact.subarray(0, -1)],
    [/checksum/, intact.with(-36, 0)],
    [/not a file from replica.backup/, 'text '.repeat(100)],
    [/not a file from replica.backup/, ''],
  ] as const) {
    await writeFile(restoreFrom, content);
    await expectRefusal(reason);
  }
});

it('a backup that fails, is aborted or times out harms neither the database nor the earlier file', async () => {
  const [a] = await machines(1);
  const file = await newFile();
  await using replica = await startReplica({ ...a.options, state: openDatabase });
  await replica.propose(Buffer.from('saved'), WAIT);
  await replica.backup(file, WAIT);
  await replica.propose(Buffer.from('later'), WAIT);

  await expect(replica.backup(join(file, 'no', 'folder'))).rejects.toMatchObject({ code: 'failed' });
  await expect(replica.backup(join(a.directory, 'member', 'wal', 'identity'))).rejects.toThrow(/^file: /);
  const backup = vi.spyOn(await replica.read((state) => state, WAIT), 'backup');
  backup.mockRejectedValueOnce(new Error('no space'));
  await expect(replica.backup(file)).rejects.toThrow(/no space/);
  const [controller, stalled] = [new AbortController(), Promise.withResolvers<void>()];
  backup.mockImplementationOnce(() => {
    controller.abort();
    return stalled.promise;
  });
  await expect(replica.backup(file, { signal: controller.signal })).rejects.toMatchObject({ code: 'aborted' });
  await expect(replica.backup(file, { timeoutMs: 20 })).rejects.toMatchObject({ code: 'timeout' });
  stalled.resolve();
  expect(await replica.propose(Buffer.from('last'), WAIT)).toBe(3);
  await Promise.all([expect(replica.backup(file)).rejects.toMatchObject({ code: 'stopped' }), replica.stop()]);
  expect(await readdir(dirname(file))).toEqual(['backup']);

  await rm(a.directory, { recursive: true });
  await using restored = await startReplica({ ...a.options, state: openDatabase, restoreFrom: file });
  expect(await restored.read(({ words }) => words.list, WAIT)).toEqual(['saved']);
});

it('a restore that a crash interrupted begins again, and its cluster grows', SLOW, async () => {
  const { restoreFrom } = await backupOf('saved');
  const [a, b, c] = await machines(1);
  const image = await directoryWith({});
  const crash = (): never => {
    cpSync(a.directory, image, { recursive: true });
    throw new Error('crashed');
  };
  await expect(a.start({ restoreFrom, state: () => Object.assign(new Words(), { serialize: crash }) })).rejects.toThrow(
    'crashed',
  );
  cpSync(image, a.directory, { recursive: true });
  await startAll([a, b, c], { restoreFrom });
  await c.becomes('voter');
  expect(await wordsOn(c)).toEqual(['saved']);
});

it('three machines restore the backup of a follower, and a wiped one rejoins without the file', SLOW, async () => {
  const [a, b, c, d] = await machines(3);
  const restoreFrom = await newFile();
  await startAll([a, b, c, d], { policy: { paused: true } });
  await expect(running(d).backup(restoreFrom)).rejects.toMatchObject({ code: 'standby' });
  await addOnce(d, 'saved');
  await running(a.replica.status().isLeader ? b : a).backup(restoreFrom, WAIT);
  await Promise.all([a, b, c, d].map((machine) => machine.wipe()));

  await startAll([a, b, c], { restoreFrom });
  expect(await a.replica.members.list(WAIT)).toMatchObject([a, b, c].map(({ url }) => ({ url })));
  for (const machine of [a, b, c]) expect(await wordsOn(machine)).toEqual(['saved']);
  await addOnce(c, 'later');

  await Promise.all([a.wipe(), b.replica.stop(), c.replica.stop(), rm(restoreFrom)]);
  await waits(await a.start({ restoreFrom }), /no such file/);
  await startAll([b, c], { restoreFrom });
  await a.becomes('voter');
  expect(await wordsOn(a)).toEqual(['saved', 'later']);
});

it('machines that disagree on the backup wait, and say why', SLOW, async () => {
  const [{ restoreFrom }, other] = await Promise.all([backupOf('saved'), backupOf('other')]);
  const [a, b, c, d] = await machines(4);
  await Promise.all([a.start(), b.start(), c.start(), d.start({ restoreFrom })]);
  await waits(a, new RegExp(`restoreFrom: this machine has none, but ${d.url} has the backup`));
  await Promise.all([a, b, c].map(({ replica }) => replica.stop()));
  await Promise.all([a.start({ restoreFrom }), b.start(), c.start({ restoreFrom: other.restoreFrom })]);
  await waits(a, new RegExp(`${b.url} has none, ${c.url} has the backup`));
  await Promise.all([b, c].map(({ replica }) => replica.stop()));
  await startAll([b, c], { restoreFrom });
  expect(await wordsOn(c)).toEqual(['saved']);
  await d.replica.ready(WAIT);
});

it('the other initial members elect no empty leader while the one that restored is down', SLOW, async () => {
  const { restoreFrom } = await backupOf('saved');
  const [a, b, c] = await machines(3);
  const [opened, resumed] = [vi.fn(), Promise.withResolvers<void>()];
  const state = async (): Promise<Words> => {
    opened();
    await resumed.promise;
    return new Words();
  };
  await Promise.all([b, c].map((machine) => machine.start({ restoreFrom, state })));
  await a.start({ restoreFrom });
  await expect.poll(() => opened, PATIENCE).toHaveBeenCalledTimes(2);
  await a.replica.stop();
  resumed.resolve();
  await expect(b.replica.ready({ timeoutMs: 4000 })).rejects.toMatchObject({ code: 'unavailable' });
  await b.replica.stop();
  await startAll([a, b], { restoreFrom });
  expect(await wordsOn(b)).toEqual(['saved']);
});

it('an outvoted member writes no backup', SLOW, async () => {
  const [a, b, c] = await machines(3);
  const file = await newFile();
  const withDigest = (digest: string) => ({
    state: () => Object.assign(new Words(), { digest: () => digest }),
    heartbeatIntervalMs: 20,
    electionTimeoutMs: 1000,
  });
  await Promise.all([startAll([a, b], withDigest('right')), c.start(withDigest('wrong'))]);
  await expect
    .poll(async () => {
      await addOnce(a, String(running(a).status().appliedIndex));
      return running(c).status().difference?.outvoted;
    }, PATIENCE)
    .toEqual([c.url]);
  await expect(running(c).backup(file, WAIT)).rejects.toThrow(/differs/);
  expect(await readdir(dirname(file))).toEqual([]);
  await running(a).backup(file, WAIT);
});
