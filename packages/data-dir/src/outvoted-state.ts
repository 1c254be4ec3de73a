/**
 * The files of a state that differs from that of a majority. A mark in the state's folder keeps the verdict across restarts.
 * The replacement renames that folder, so the mark moves with it, and then says that the replacement is not checked yet.
 */
import { join } from 'node:path';
import type { Disk } from '@understudy/store';
import { ConfigError } from './config-error.js';

const MARK = 'OUTVOTED';

export class OutvotedState {
  /** Where the last replaced state is kept. The server never reads its records. */
  readonly keptAt: string;
  readonly #disk: Disk;
  readonly #inUseAt: string;

  constructor(disk: Disk, directory: Record<'member' | 'state', string>) {
    this.keptAt = join(directory.member, 'outvoted-state');
    this.#disk = disk;
    this.#inUseAt = directory.state;
  }

  async isMarked(which: 'in-use' | 'kept'): Promise<boolean> {
    return (await this.#disk.read(this.#markOf(which))) !== null;
  }

  mark(): Promise<void> {
    return this.#disk.write(this.#markOf('in-use'), '', { sync: true });
  }

  unmark(which: 'in-use' | 'kept'): Promise<void> {
    return this.#disk.remove(this.#markOf(which));
  }

  /** Throws ConfigError if the state is marked. A cluster of one has no majority that could correct it. */
  async refuseRecovery(): Promise<void> {
    if (!(await this.isMarked('in-use'))) return;
    throw new ConfigError(
      `a majority of the voters had other keys than this member, so nothing was changed. Recover another member, or restore a backup. To go on with these keys anyway, delete ${this.#markOf('in-use')}`,
    );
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
