/**
 * The data of this machine's former memberships. If a member's own log has taken its vote, and its cluster confirms the
 * removal, that cluster has everything that the member has acknowledged. A receipt in the folder says so. Only a folder
 * with a receipt from the machine's present cluster is ever deleted. All others are reported, until an operator deletes
 * them.
 */
import assert from 'node:assert';
import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { dataDirectoryOf, ownerOfArchive, setMemberAside } from '../directory/data-directory.js';
import { whyOtherCluster } from './compare.js';
import type { OwnCluster } from './identity.js';
import { asInitialDirectories } from './initial-directories.js';

const RECEIPT_FILE = 'removed-from';
/** The newest folders are kept in any case, for a recovery after the loss of the last voter. */
const ALWAYS_KEPT = 2;
/** How soon the status notices that an operator has deleted a folder. */
const REFRESH_MS = 2000;

/** Folders that may have writes which the cluster lacks. */
export interface KeptData {
  readonly names: readonly string[];
  readonly bytes: number;
}

interface Folder {
  readonly name: string;
  readonly bytes: number;
  readonly receipt: OwnCluster | null;
}

export class SetAsideData {
  readonly #dataDir: string;
  readonly #disk: Disk;
  /** The oldest first. */
  #folders: readonly Folder[] = [];
  /** Infinite during a refresh. */
  #refreshAtMs = 0;

  constructor(dataDir: string, disk: Disk) {
    this.#dataDir = dataDir;
    this.#disk = disk;
  }

  /**
   * Sets the closed member aside, and resolves with its folder. `removedFrom` is the cluster that is known to have its
   * writes.
   */
  async add(memberId: number, removedFrom: OwnCluster | null): Promise<string> {
    // A member that was recovered from such a folder still has the receipt for its earlier content.
    await this.#disk.remove(join(dataDirectoryOf(this.#dataDir).member, RECEIPT_FILE));
    const path = await setMemberAside(this.#dataDir, memberId, this.#disk);
    if (removedFrom !== null) {
      await this.refresh();
      const redundant = this.#folders.slice(0, -ALWAYS_KEPT).filter((folder) => isContainedIn(removedFrom, folder));
      for (const { name } of redundant) {
        const folder = join(this.#dataDir, name);
        assert(ownerOfArchive(folder) !== null && folder !== path, `${folder} is not an archive from before ${path}`);
        await this.#disk.remove(folder);
      }
      const { clusterId, founders } = removedFrom;
      await writeDurably(path, RECEIPT_FILE, JSON.stringify({ clusterId, founders }), this.#disk);
    }
    await this.refresh();
    return path;
  }

  /** Null if the cluster is known to have everything. It does not wait for the disk. */
  missingFrom(cluster: OwnCluster): KeptData | null {
    const folders = this.#folders.filter((folder) => !isContainedIn(cluster, folder));
    if (folders.length === 0) return null;
    if (performance.now() >= this.#refreshAtMs) void this.refresh();
    return { names: folders.map(({ name }) => name), bytes: folders.reduce((sum, { bytes }) => sum + bytes, 0) };
  }

  /** Keeps the last listing if the directory cannot be read. */
  async refresh(): Promise<void> {
    this.#refreshAtMs = Number.POSITIVE_INFINITY;
    const names = await this.#disk.list(this.#dataDir).catch(() => this.#folders.map(({ name }) => name));
    const folders = names.filter((name) => ownerOfArchive(name) !== null).sort();
    this.#folders = await Promise.all(folders.map((name) => this.#read(name)));
    this.#refreshAtMs = performance.now() + REFRESH_MS;
  }

  async #read(name: string): Promise<Folder> {
    const path = join(this.#dataDir, name);
    const bytes = this.#folders.find((folder) => folder.name === name)?.bytes ?? (await sizeOfTree(path, this.#disk));
    return { name, bytes, receipt: await readReceipt(path, this.#disk).catch(() => null) };
  }
}

function isContainedIn(cluster: OwnCluster, { receipt }: Folder): boolean {
  return receipt !== null && whyOtherCluster(receipt, cluster) === null;
}

async function readReceipt(folder: string, disk: Disk): Promise<OwnCluster | null> {
  const { clusterId, founders } = JSON.parse((await readText(join(folder, RECEIPT_FILE), disk)) ?? '{}');
  return typeof clusterId === 'string' ? { clusterId, founders: asInitialDirectories(founders) } : null;
}

/** What cannot be read counts as empty. */
async function sizeOfTree(path: string, disk: Disk): Promise<number> {
  const names = await disk.list(path).catch(() => []);
  if (names.length === 0) return (await disk.sizeOf?.(path).catch(() => null)) ?? 0;
  let bytes = 0;
  for (const name of names) bytes += await sizeOfTree(join(path, name), disk);
  return bytes;
}
