/** Writes the backups of a running replica. They run one at a time, so an older one never replaces a newer file. */

import { realpath } from 'node:fs/promises';
import { dirname, join, sep } from 'node:path';
import { promisify } from 'node:util';
import type { StateSnapshot } from '@understudy/raft-node';
import { writeFileAtomic } from '@understudy/store';
import { linkSignals, unlessAborted } from '@understudy/waiting';
import { dataDirectoryOf } from '../directory/data-directory.js';
import { ClusterError, invalidArgument } from '../runtime/errors.js';
import { kindOf, writeBackup } from '../state/backup-file.js';
import type { ReplicaState } from '../state/contracts.js';
import { checkedInteger, checkedPath, MAX_INTEGER } from './options.js';
import type { CallOptions } from './replica.js';
import type { ReplicaMember } from './replica-member.js';

interface BackupsDeps {
  /** Resolves when the member has everything that was acknowledged before. Rejects as a read does. */
  readonly currentMember: (options: CallOptions) => Promise<Pick<ReplicaMember<ReplicaState>, 'member' | 'readable'>>;
  readonly stopping: AbortSignal;
}

export class Backups {
  /** Resolves when no backup has a file open. Never rejects. */
  idle: Promise<unknown> = Promise.resolve();
  readonly #deps: BackupsDeps;
  readonly #dataDir: string;

  constructor(deps: BackupsDeps, dataDir: string) {
    this.#deps = deps;
    this.#dataDir = dataDir;
  }

  /** Rejects with ClusterError. */
  async make(file: string, options?: CallOptions): Promise<void> {
    const path = checkedPath('file', file);
    const timeoutMs = checkedInteger('timeoutMs', options?.timeoutMs ?? MAX_INTEGER, 1);
    const { signal, abort, unlink } = linkSignals(this.#deps.stopping, options?.signal);
    const timer = setTimeout(abort, timeoutMs);
    const written = unlessAborted(this.idle, signal).then(() => this.#write(path, { ...options, signal }));
    this.idle = Promise.allSettled([this.idle, written]).then(() => undefined);
    try {
      await written;
    } catch (cause) {
      if (this.#deps.stopping.aborted) throw new ClusterError('stopped', 'this replica has stopped');
      if (options?.signal?.aborted) throw new ClusterError('aborted', 'the call was aborted', { cause: signal.reason });
      if (signal.aborted) throw new ClusterError('timeout', `the backup was not complete after ${timeoutMs} ms`);
      if (cause instanceof ClusterError) throw cause;
      throw new ClusterError('failed', `cannot write the backup ${path}: ${(cause as Error).message}`, { cause });
    } finally {
      clearTimeout(timer);
      unlink();
    }
  }

  async #write(path: string, options: CallOptions & { readonly signal: AbortSignal }): Promise<void> {
    const { signal } = options;
    const mode = await this.#deps.currentMember(options);
    const { state } = mode.member;
    await this.#refuseOwnFolder(path);
    await writeFileAtomic(path, async (file) => {
      const kind = kindOf(mode.readable());
      const opening = promisify(state.openSnapshot).call(state) as Promise<StateSnapshot>;
      try {
        await writeBackup(file, kind, await unlessAborted(opening, signal), signal);
      } finally {
        opening.then((snapshot) => snapshot.close()).catch(() => undefined);
      }
      if (state.isOutvoted) throw new Error("this member's state differs from that of a majority");
    });
  }

  async #refuseOwnFolder(path: string): Promise<void> {
    const own = await realpath(dataDirectoryOf(this.#dataDir).member);
    if (join(await realpath(dirname(path)), sep).startsWith(join(own, sep)))
      throw invalidArgument('file', `must be outside ${own}, which has the log and the state`);
  }
}
