/**
 * The commands that an operator runs on a data directory while no server uses it. They work on the system's disk, so
 * the directory of a machine is copied to a temporary folder and back.
 */
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { promisify } from 'node:util';
import { formatId } from '@understudy/cluster/internal/tables';
import { type RestoreOptions, recoverSurvivor, restoreSnapshot } from '@understudy/data-dir';
import type { RevisionRaise } from '@understudy/mvcc';
import { openLevelStore, type Store, type StoreRecord, type StoreWrite } from '@understudy/store';
import { MemoryFile, MemoryFiles, MemoryMedium } from '@understudy/store/testing';
import { replaceFile } from '../lives/member-files.js';
import { DATA_DIR } from '../machines/first-flags.js';
import type { Machine } from '../machines/machine.js';
import { withRealTimers } from '../machines/virtual-globals.js';

export type NewCluster = Pick<RestoreOptions, 'initialCluster' | 'initialClusterToken'>;

const PAGE_RECORDS = 1_000;

/** Is told the id of the new cluster, in hexadecimal. */
type OnCluster = (clusterId: string) => void;

/** `ctl snapshot restore`, onto an empty disk. */
export function restored(
  { config, name }: Machine,
  file: Uint8Array,
  cluster: NewCluster,
  onCluster: OnCluster,
): Promise<MemoryFiles> {
  const flags = { ...cluster, name, initialAdvertisePeerUrls: config.advertisePeerUrls.join(), checkHash: true };
  return afterCommand(async (dataDir) => {
    onCluster((await restoreSnapshot(Readable.from([file]), { ...flags, dataDir })).clusterId);
  });
}

/** `ctl recover` */
export function recovered({ files }: Machine, raise: RevisionRaise = {}, onCluster?: OnCluster): Promise<MemoryFiles> {
  return afterCommand(async (dataDir) => {
    await copyOut(files, DATA_DIR, dataDir);
    const { clusterId } = await recoverSurvivor(dataDir, raise);
    onCluster?.(formatId(clusterId));
  });
}

/** The recovery of a new generation, on the disk of a process that has closed its member. */
export async function recoverInPlace(machine: Machine): Promise<void> {
  const result = await recovered(machine, { bumpRevision: 0 });
  const install = (path: string): void => {
    machine.files.set(path, result.get(path) ?? 'folder');
    for (const name of result.names(path)) install(`${path}/${name}`);
  };
  machine.files.remove(DATA_DIR);
  install(DATA_DIR);
}

/** Runs a command on an absent data directory, and returns a disk with what it has made. */
export function afterCommand(command: (dataDir: string) => Promise<unknown>): Promise<MemoryFiles> {
  return withRealTimers(async () => {
    const folder = await mkdtemp(join(tmpdir(), 'understudy-simulated-'));
    try {
      const files = new MemoryFiles();
      await command(join(folder, 'data'));
      await copyIn(join(folder, 'data'), files, DATA_DIR);
      return files;
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });
}

async function copyOut(files: MemoryFiles, from: string, to: string): Promise<void> {
  const found = files.get(from);
  if (found instanceof MemoryFile) return writeFile(to, found.content);
  if (found instanceof MemoryMedium) {
    await withStore(to, (store) => promisify(store.batch).call(store, putsOf(found.view()), { sync: false }));
  } else await mkdir(to);
  for (const name of files.names(from)) await copyOut(files, `${from}/${name}`, join(to, name));
}

async function copyIn(from: string, files: MemoryFiles, to: string): Promise<void> {
  const entries = (await readdir(from, { withFileTypes: true })).sort((a, b) => (a.name < b.name ? -1 : 1));
  const isStore = entries.some(({ name }) => name.startsWith('MANIFEST-'));
  if (isStore) {
    const medium = new MemoryMedium();
    medium.apply(putsOf(await withStore(from, recordsOf)), true);
    files.set(to, medium);
  } else files.set(to, 'folder');
  for (const entry of entries.filter(({ name }) => !isStore || name.endsWith('.values'))) {
    const [source, target] = [join(from, entry.name), `${to}/${entry.name}`];
    if (entry.isDirectory()) await copyIn(source, files, target);
    else replaceFile(files, target, new Uint8Array(await readFile(source)));
  }
}

async function withStore<T>(folder: string, use: (store: Store) => Promise<T>): Promise<T> {
  const store = await openLevelStore(folder);
  try {
    return await use(store);
  } finally {
    await promisify(store.close).call(store);
  }
}

async function recordsOf(store: Store): Promise<StoreRecord[]> {
  const cursor = store.cursor({});
  const records: StoreRecord[] = [];
  for (;;) {
    const page = await promisify(cursor.next).call(cursor, PAGE_RECORDS);
    records.push(...page);
    if (page.length === 0) break;
  }
  cursor.close();
  return records;
}

function putsOf(records: readonly StoreRecord[]): StoreWrite[] {
  return records.map(({ key, value }) => ({ type: 'put', key, value }));
}
