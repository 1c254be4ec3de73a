/**
 * The directory of a member's state databases. The file CURRENT names the one in use. A snapshot from a peer is written
 * to a new database and installed by replacing CURRENT atomically, so that a crash leaves either the old state or the
 * new one. A damaged database is set aside by a marker file beside it. Databases that no file names or marks are deleted
 * at the next start.
 */
import { randomBytes } from 'node:crypto';
import { basename, join } from 'node:path';
import type { StagedSnapshot } from '@understudy/raft-node';
import { crc32c, type Disk, systemDisk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { indexFolderOf } from './index-folder.js';

const CURRENT_FILE = 'CURRENT';
const STAGED_FILE = 'STAGED';
const DIRECTORY_NAME = /^state-[0-9a-f]{12}$/;
/** Also of one that was not saved to its end. */
const INDEX_NAME = /^state-[0-9a-f]{12}\.index/;
/** Ends the name of the marker of a damaged database. */
const DAMAGED = '.damaged';

interface StagedFile extends StagedSnapshot {
  readonly directory: string;
}

interface Contents {
  readonly current: string;
  readonly staged: StagedFile | null;
  readonly marked: Set<string>;
  readonly damage: string | null;
}

export class StateDirectory {
  readonly disk: Disk;
  readonly #root: string;
  #current: string;
  #staged: StagedFile | null;
  /** The names of the marked databases. */
  readonly #marked: Set<string>;

  /** Why no database can be used; null if one can. While this is set, no database is deleted. */
  readonly damage: string | null;

  static async open(root: string, disk: Disk = systemDisk): Promise<StateDirectory> {
    await disk.makeFolder(root);
    const directories = await stateDirectories(disk, root);
    const named = await readText(join(root, CURRENT_FILE), disk);
    const names = await disk.list(root);
    const marked = new Set(directories.filter((name) => names.includes(`${name}${DAMAGED}`)));
    const damage = damageOf(root, named, directories) ?? condemnationOf(root, named, marked);
    const current = damage === null && named !== undefined ? named.trim() : freshName();
    if (damage !== null) return new StateDirectory(disk, root, { current, staged: null, marked, damage });
    if (named === undefined) await writeDurably(root, CURRENT_FILE, current, disk);
    const staged = readStaged(await readText(join(root, STAGED_FILE), disk));
    for (const name of directories) {
      if (name !== current && name !== staged?.directory && !marked.has(name)) await disk.remove(join(root, name));
    }
    for (const name of names) {
      const isKept = [current, ...marked].some((kept) => name === indexFolderOf(kept));
      if (INDEX_NAME.test(name) && !isKept) await disk.remove(join(root, name));
    }
    return new StateDirectory(disk, root, { current, staged, marked, damage: null });
  }

  private constructor(disk: Disk, root: string, { current, staged, marked, damage }: Contents) {
    this.#marked = marked;
    this.disk = disk;
    this.#root = root;
    this.#current = current;
    this.#staged = staged;
    this.damage = damage;
  }

  /** Sets the state aside as damaged, and begins an empty one. */
  async startOver(): Promise<void> {
    const staged = this.staged === null ? undefined : this.#staged?.directory;
    for (const name of await stateDirectories(this.disk, this.#root)) {
      if (name !== staged) await this.#mark(name);
    }
    const fresh = this.newDirectory();
    // If CURRENT named a directory that does not exist, the next start would take it for damaged.
    await this.disk.makeFolder(fresh);
    await this.replaceCurrent(fresh);
  }

  /** Marks the database in use as damaged: it is kept when it is replaced, and no later start uses it. */
  markCurrentDamaged(): Promise<void> {
    return this.#mark(this.#current);
  }

  /** Makes a database from `newDirectory` the one in use. The next start deletes the former one, unless it is marked. */
  async replaceCurrent(directory: string): Promise<void> {
    this.#current = basename(directory);
    await writeDurably(this.#root, CURRENT_FILE, this.#current, this.disk);
  }

  /** The databases that were set aside, in no particular order. */
  get damaged(): readonly string[] {
    return [...this.#marked].filter((name) => name !== this.#current).map((name) => join(this.#root, name));
  }

  /** Precondition: the database in use is verified and durable, and with the log it has all that the damaged ones had. */
  async discardDamaged(): Promise<void> {
    for (const directory of this.damaged) await this.remove(directory);
  }

  /** The database in use. */
  get current(): string {
    return join(this.#root, this.#current);
  }

  /** False if the next start would not find the database in use. */
  async isCurrentNamed(): Promise<boolean> {
    return (await readText(join(this.#root, CURRENT_FILE), this.disk))?.trim() === this.#current;
  }

  /** A complete snapshot that is not installed yet; null if there is none. */
  get staged(): StagedSnapshot | null {
    return this.#staged === null || this.#staged.directory === this.#current ? null : this.#staged;
  }

  /** A directory for a snapshot that is being received. */
  newDirectory(): string {
    return join(this.#root, freshName());
  }

  directoryOf(staged: StagedSnapshot): string {
    if (this.#staged?.hash !== staged.hash) throw new Error(`no snapshot with hash ${staged.hash} is staged`);
    return join(this.#root, this.#staged.directory);
  }

  async markStaged(directory: string, snapshot: StagedSnapshot): Promise<void> {
    const staged = { ...snapshot, directory: directory.slice(this.#root.length + 1) };
    await writeDurably(this.#root, STAGED_FILE, stagedText(staged), this.disk);
    const replaced = this.#staged;
    this.#staged = staged;
    if (replaced !== null && replaced.directory !== this.#current)
      await this.remove(join(this.#root, replaced.directory));
  }

  /** The commit point of an install. */
  async switchTo(staged: StagedSnapshot): Promise<void> {
    await this.replaceCurrent(this.directoryOf(staged));
  }

  async forgetStaged(): Promise<void> {
    const staged = this.#staged;
    this.#staged = null;
    await this.disk.remove(join(this.#root, STAGED_FILE));
    if (staged !== null && staged.directory !== this.#current) await this.remove(join(this.#root, staged.directory));
  }

  async remove(directory: string): Promise<void> {
    await this.disk.remove(directory);
    await this.disk.remove(indexFolderOf(directory));
    if (this.#marked.delete(basename(directory))) await this.disk.remove(`${directory}${DAMAGED}`);
  }

  async #mark(name: string): Promise<void> {
    await writeDurably(this.#root, `${name}${DAMAGED}`, '', this.disk);
    this.#marked.add(name);
  }
}

/** The paths of all databases, and of the one that CURRENT names if it exists. Changes no file. */
export async function findDatabases(disk: Disk, root: string): Promise<{ all: string[]; current: string | undefined }> {
  const named = (await readText(join(root, CURRENT_FILE), disk))?.trim();
  const all = (await stateDirectories(disk, root)).map((name) => join(root, name));
  return { all, current: all.find((path) => basename(path) === named) };
}

async function stateDirectories(disk: Disk, root: string): Promise<string[]> {
  return (await disk.list(root)).filter((name) => DIRECTORY_NAME.test(name));
}

/** CURRENT is durable before the first database is made. So if there are databases without it, it was lost. */
function damageOf(root: string, named: string | undefined, directories: readonly string[]): string | null {
  if (named === undefined) {
    return directories.length === 0
      ? null
      : `${root} has ${directories.join(', ')}, but no file ${CURRENT_FILE} that names one`;
  }
  const name = named.trim();
  const file = join(root, CURRENT_FILE);
  if (!DIRECTORY_NAME.test(name)) return `${file} names no state directory: "${named.slice(0, 40)}"`;
  // At the very first start, CURRENT exists before any database.
  if (directories.length === 0 || directories.includes(name)) return null;
  return `${file} names ${name}, which is not there; ${directories.join(', ')} is`;
}

function condemnationOf(root: string, named: string | undefined, marked: ReadonlySet<string>): string | null {
  const name = named?.trim() ?? '';
  return marked.has(name) ? `${join(root, name)} is marked as damaged` : null;
}

/** Null if the file is damaged: the snapshot then counts as not staged, and the log abandons a pending install. */
function readStaged(text: string | undefined): StagedFile | null {
  if (text === undefined) return null;
  try {
    const { checksum, staged } = JSON.parse(text) as { checksum: number; staged: StagedFile };
    return crc32c(Buffer.from(JSON.stringify(staged))) === checksum ? staged : null;
  } catch {
    return null;
  }
}

function stagedText(staged: StagedFile): string {
  return JSON.stringify({ checksum: crc32c(Buffer.from(JSON.stringify(staged))), staged });
}

function freshName(): string {
  return `state-${randomBytes(6).toString('hex')}`;
}
