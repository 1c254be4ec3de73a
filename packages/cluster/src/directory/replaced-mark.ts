/**
 * The mark of a member that has found a successor of its cluster. A supervisor starts a refused member again and again.
 * Without the mark, the former voters would revive their cluster as soon as the successor restarts.
 */

import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { readText, writeDurably } from '@understudy/store/internal';
import { dataDirectoryOf } from './data-directory.js';

const FILE = 'replaced';

export interface Successor {
  readonly clusterId: string;
  /** Where it has answered. */
  readonly url: string;
}

export class ReplacedMark {
  readonly path: string;
  readonly #folder: string;
  readonly #clusterId: string;
  readonly #disk: Disk;

  constructor(disk: Disk, dataDir: string, clusterId: string) {
    this.#folder = dataDirectoryOf(dataDir).member;
    this.#clusterId = clusterId;
    this.#disk = disk;
    this.path = join(this.#folder, FILE);
  }

  /** Null if there is no mark, or if the member was recovered since, and so is in another cluster. */
  async read(): Promise<Successor | null> {
    const [markedId, clusterId = '', url = ''] = (await readText(this.path, this.#disk))?.split('\n') ?? [];
    return markedId === this.#clusterId ? { clusterId, url } : null;
  }

  write({ clusterId, url }: Successor): Promise<void> {
    return writeDurably(this.#folder, FILE, [this.#clusterId, clusterId, url].join('\n'), this.#disk);
  }

  remove(): Promise<void> {
    return this.#disk.remove(this.path);
  }
}
