import { copyFileSync, existsSync, linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import type { DatabaseState } from '../src/index.js';
import { MemoryDatabase } from '../src/state/memory-database.js';
import { type DatabaseHarness, databaseCases } from '../src/testing/index.js';
import { Words } from './machines.js';

const command = (n: number): Uint8Array => Buffer.from(`word ${n}`);

describe('the database of a state in memory', () => {
  const open = async (directory: string) => {
    const words = new Words();
    return Object.assign(await MemoryDatabase.open(words, directory), { words });
  };
  for (const { title, run } of databaseCases) it(title, () => run({ open, command, read: ({ words }) => words.list }));
});

/** A correct database in one JSON file, whose methods the faults replace. */
function openJson(directory: string) {
  const file = join(directory, 'words.json');
  const db = {
    file,
    words: [] as string[],
    mark: null as number[] | null,
    load: (from = file): void => void Object.assign(db, JSON.parse(readFileSync(from, 'utf8'))),
    save: (to = file): void => writeFileSync(to, JSON.stringify({ words: db.words, mark: db.mark })),
    apply: ({ data }: { data: Uint8Array }): unknown => db.words.push(Buffer.from(data).toString()),
    commit(checkpoint: Uint8Array): void {
      db.mark = [...checkpoint];
      db.save();
    },
    checkpoint: () => db.mark && Uint8Array.from(db.mark),
    backup: (to: string): void => copyFileSync(file, to),
    install(from: string): void {
      db.load(from);
      db.save();
    },
    close(): void {},
  };
  if (existsSync(file)) db.load();
  return db;
}

type Fault = (db: ReturnType<typeof openJson>) => Partial<DatabaseState>;

function withFault(fault: Fault): DatabaseHarness<DatabaseState & { list(): string[] }> {
  const open = (directory: string) => {
    const db = openJson(directory);
    return { ...db, ...fault(db), list: () => db.words };
  };
  return { open, command, read: (state) => state.list() };
}

/** Takes the first step at once, and the second in the next turn of the event loop. */
function inTwoTurns<Argument>(first: () => void, second: (argument: Argument) => void) {
  return async (argument: Argument): Promise<void> => {
    first();
    await setImmediate();
    second(argument);
  };
}

const FAULTS: [fault: string, titleOfCase: string, Fault][] = [
  ['begins with an empty checkpoint', 'a new database', (db) => ({ checkpoint: () => db.checkpoint() ?? Buffer.of() })],
  ['defers commands', 'visible to reads', (db) => ({ apply: (entry) => queueMicrotask(() => db.apply(entry)) })],
  ['has an async apply', 'synchronous', (db) => ({ apply: async (entry) => db.apply(entry) })],
  ['returns a function', 'structuredClone', (db) => ({ apply: (entry) => [db.apply(entry), db.close] })],
  ['stores the day', 'same effect', (db) => ({ apply: () => db.words.push(new Date().toDateString()) })],
  ['stores the time', 'same effect', (db) => ({ apply: () => db.words.push(String(performance.now())) })],
  [
    'stores the checkpoint as text',
    'the checkpoint is',
    (db) => ({ commit: (bytes) => db.commit(Buffer.from(Buffer.from(bytes).toString())) }),
  ],
  ['saves each command', 'nothing after it', (db) => ({ apply: (entry) => [db.apply(entry), db.save()] })],
  ['does not save', 'keeps the last commit', () => ({ commit: () => undefined })],
  [
    'saves the data before the checkpoint',
    'crash during a commit',
    (db) => ({ commit: inTwoTurns(db.save, db.commit) }),
  ],
  ['collects its changes late', 'the next one', (db) => ({ commit: (bytes) => setImmediate(bytes).then(db.commit) })],
  ['saves when it closes', 'close discards', (db) => ({ close: db.save })],
  ['backs up uncommitted commands', 'no later command', (db) => ({ backup: db.save })],
  ['backs up by a hard link', 'no later command', (db) => ({ backup: (to) => linkSync(db.file, to) })],
  ['commits for a backup', 'neither commits', (db) => ({ backup: inTwoTurns(db.save, db.backup) })],
  ['rolls back for a backup', 'nor discards', (db) => ({ backup: inTwoTurns(db.load, db.backup) })],
  [
    'keeps its cache after an install',
    'replaces everything',
    (db) => ({ install: (from) => copyFileSync(from, db.file) }),
  ],
  ['installs only in memory', 'an install survives', (db) => ({ install: db.load })],
  [
    'deletes before it installs',
    'during an install',
    (db) => ({ install: inTwoTurns(() => rmSync(db.file), db.install) }),
  ],
  [
    'stops saving after an install',
    'after an install',
    (db) => ({
      install(from) {
        db.install(from);
        db.save = () => undefined;
      },
    }),
  ],
];

it('the database that gets the faults passes every case without them', async () => {
  for (const { run } of databaseCases) await run(withFault(() => ({})));
});

it.each(FAULTS)('a database that %s fails', async (_name, part, fault) => {
  const found = databaseCases.find(({ title }) => title.includes(part));
  await expect(found?.run(withFault(fault))).rejects.toMatchObject({ code: 'ERR_ASSERTION' });
});

it('every case has a fault that it finds', () => {
  expect(databaseCases.filter(({ title }) => !FAULTS.some(([, part]) => title.includes(part)))).toEqual([]);
});
