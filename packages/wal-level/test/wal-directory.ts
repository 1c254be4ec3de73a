/** Logs in temporary directories, and promises over their callbacks. */
import { cp, mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Entry } from '@understudy/raft-core';
import type { LogWrite, RaftLog } from '@understudy/raft-node';
import { completed } from '@understudy/store/testing';
import { Level } from 'level';
import { afterEach } from 'vitest';
import { type WalEngine, WalLevel, type WalLevelOptions } from '../src/index.js';
import { MEMBER } from './memory-log.js';

const made: string[] = [];
const openLogs = new Map<WalLevel, Level | null>();

export async function temporaryDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'understudy-wal-'));
  made.push(directory);
  return directory;
}

afterEach(async () => {
  for (const log of openLogs.keys()) await close(log);
  for (const directory of made.splice(0)) await rm(directory, { recursive: true, force: true });
});

export async function openLog(directory: string, options: WalLevelOptions = {}): Promise<WalLevel> {
  const log = await WalLevel.open({ directory }, { identity: MEMBER, ...options });
  openLogs.set(log, null);
  return log;
}

export const HIGH_WATER = ['high-water.0', 'high-water.1'];
export const ENGINES = ['level', 'segments'] as const;
export const HOMES = [...ENGINES, 'a sublevel', 'a sublevel and a directory'] as const;

/** Like `openLog`; a sublevel is in a database in the directory, which `close` closes too. */
export function openerOf(home: (typeof HOMES)[number]): typeof openLog {
  if (home === 'level' || home === 'segments')
    return (directory, more) => openLog(directory, { engine: home, ...more });
  return async (directory, options) => {
    const root = new Level(join(directory, 'database'));
    const db = root.sublevel('raft');
    const deps = home === 'a sublevel' ? { db } : { db, directory };
    const log = await WalLevel.open(deps, { identity: MEMBER, ...options });
    openLogs.set(log, root);
    return log;
  };
}

export async function close(log: WalLevel): Promise<void> {
  const database = openLogs.get(log);
  openLogs.delete(log);
  await completed((done) => log.close(done));
  await database?.close();
}

/** The folder in a log's directory that has the records. */
export const recordsFolder = (directory: string, engine: WalEngine): string =>
  join(directory, engine === 'level' ? 'log' : 'segments');

export const append = (log: RaftLog, write: LogWrite): Promise<void> => completed((done) => log.append(write, done));
export const compact = (log: RaftLog, index: number): Promise<void> => completed((done) => log.compact(index, done));

/** The directory as it is at this moment, the high-water file first: what a crash now might leave. */
export async function imageOf(directory: string): Promise<string> {
  for (;;) {
    const names = await readdir(directory);
    try {
      return await copyOf(directory, names);
    } catch (error) {
      // A file was removed during the copy, so this is no image of one moment.
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
}

async function copyOf(directory: string, names: string[]): Promise<string> {
  const copy = await temporaryDirectory();
  names.sort((a, b) => Number(b.startsWith('high-water')) - Number(a.startsWith('high-water')));
  // LevelDB's lock is not copied by a crash either.
  const filter = (source: string): boolean => !source.endsWith('LOCK');
  for (const name of names) await cp(join(directory, name), join(copy, name), { recursive: true, filter });
  return copy;
}

export async function readWholeLog(log: RaftLog): Promise<Entry[]> {
  const all: Entry[] = [];
  for (let next = log.firstIndex(); next <= log.lastIndex();) {
    const found = log.entries(next, log.lastIndex() + 1, 1 << 20);
    if (found === 'pending') {
      await completed((done) => log.fetch(next, log.lastIndex() + 1, 1 << 20, done));
    } else if (typeof found === 'string') {
      throw new Error(`${found} at ${next}`);
    } else {
      all.push(...found);
      next += found.length;
    }
  }
  return all;
}
