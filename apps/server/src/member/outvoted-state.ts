/**
 * The files of a state that differs from that of a majority. A mark in the state's folder keeps the verdict across restarts.
 * The replacement renames that folder, so the mark moves with it, and then says that the replacement is not checked yet.
 */
import { join } from 'node:path';
import { formatId } from '@understudy/cluster/internal/tables';
import type { Disk } from '@understudy/store';
import { readText } from '@understudy/store/internal';

const MARK = 'OUTVOTED';

export class OutvotedState {
  /** Where the last replaced state is kept. The server never reads its records. */
  readonly keptAt: string;
  readonly #disk: Disk;
  readonly #inUseAt: string;
  /** The content of the mark. A recovery changes the cluster id, and so ends the verdict. */
  readonly #cluster: string;

  constructor(disk: Disk, directory: Record<'member' | 'state', string>, clusterId: number) {
    this.keptAt = join(directory.member, 'outvoted-state');
    this.#disk = disk;
    this.#inUseAt = directory.state;
    this.#cluster = formatId(clusterId);
  }

  async isMarked(which: 'in-use' | 'kept'): Promise<boolean> {
    return (await readText(this.#markOf(which), this.#disk)) === this.#cluster;
  }

  mark(): Promise<void> {
    return this.#disk.write(this.#markOf('in-use'), this.#cluster, { sync: true });
  }

  unmark(which: 'in-use' | 'kept'): Promise<void> {
    return this.#disk.remove(this.#markOf(which));
  }

  /** The state must be closed. The next start finds none, and asks the leader for a snapshot. */
  async setAside(): Promise<void> {
    await this.#disk.remove(this.keptAt);
    await this.#disk.rename(this.#inUseAt, this.keptAt);
  }

  #markOf(which: 'in-use' | 'kept'): string {
    return join(which === 'kept' ? this.keptAt : this.#inUseAt, MARK);
  }
}
