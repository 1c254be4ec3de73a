/**
 * The private folder in which an app and its member meet: their unix sockets, and the data if there is no `dir`. The
 * workers of one `node:cluster` compute the same path, and so share the member.
 *
 * Each member listens at `control-N`, and only if N - 1 has no listener. A path can be bound once, so of the members
 * that workers start at the same time, one stays. Nobody unlinks a dead socket, since two could do so in turn.
 */
import cluster from 'node:cluster';
import { createHash } from 'node:crypto';
import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { connect, type Server, type Socket } from 'node:net';
import { hostname, tmpdir } from 'node:os';
import { join } from 'node:path';
import { threadId } from 'node:worker_threads';
import { ClusterError } from '../contracts/cluster-error.js';
import type { MemberOptions } from '../contracts/join-options.js';

/** The path of a socket may have 103 bytes on macOS. */
const MAX_FOLDER_BYTES = 88;

/** File calls are synchronous, since the app may have filled the thread pool. */
export class MemberFolder {
  readonly path: string;

  constructor(path: string) {
    this.path = path;
  }

  /** `instance` tells the clusters apart that one process has joined with equal options. */
  static of(options: MemberOptions, instance: number): MemberFolder {
    const family = [hostname(), cluster.isWorker ? process.ppid : process.pid, threadId, process.cwd()];
    const hash = createHash('sha256').update(JSON.stringify([family, options, instance]));
    const name = `understudy-${hash.digest('hex').slice(0, 16)}`;
    const path = join(tmpdir(), name);
    return new MemberFolder(Buffer.byteLength(path) <= MAX_FOLDER_BYTES ? path : join('/tmp', name));
  }

  get clientUrl(): string {
    return `unix://${join(this.path, 'client')}`;
  }

  get dataDir(): string {
    return join(this.path, 'data');
  }

  /** Makes it if it is missing. Others can guess the path, so a folder that is there must be this user's alone. */
  ensure(): void {
    try {
      mkdirSync(this.path, { recursive: true, mode: 0o700 });
      const found = lstatSync(this.path);
      if (found.isDirectory() && found.uid === process.getuid?.() && (found.mode & 0o077) === 0) return;
      throw new Error('other users have access to it');
    } catch (error) {
      const text = `${this.path} cannot be used: ${(error as Error).message}; set TMPDIR to a folder that can be written`;
      throw new ClusterError('cannot-start', text, error);
    }
  }

  /** Null if no member can be reached. That does not show that none runs: `listen` decides that. */
  async connect(): Promise<Socket | null> {
    try {
      return await this.#dial(this.#generation());
    } catch {
      return null;
    }
  }

  /**
   * Resolves with the number of members that have listened here, this one included; null if another one may be running.
   * Rejects if the folder cannot be listed.
   */
  async listen(server: Server): Promise<number | null> {
    const last = this.#generation();
    try {
      (await this.#dial(last)).destroy();
      return null;
    } catch (error) {
      // Other errors, such as a full backlog, also occur while a member runs.
      const { code } = error as NodeJS.ErrnoException;
      if (code !== 'ENOENT' && code !== 'ECONNREFUSED') return null;
    }
    return new Promise((resolve) => {
      server.on('error', () => resolve(null));
      server.listen(this.#control(last + 1), () => resolve(last + 1));
    });
  }

  /**
   * Deletes the folder with its data. Only the listening member may call it, when no app needs that data any more. The
   * folder is renamed first, since a new worker may make it again at once.
   */
  remove(): void {
    const aside = `${this.path}-${process.pid}`;
    try {
      renameSync(this.path, aside);
      rmSync(aside, { recursive: true, force: true });
    } catch {
      // It is gone already.
    }
  }

  #dial(generation: number): Promise<Socket> {
    return new Promise((resolve, reject) => {
      const socket = connect(this.#control(generation), () => resolve(socket));
      socket.on('error', reject);
    });
  }

  #control(generation: number): string {
    return join(this.path, `control-${generation}`);
  }

  #generation(): number {
    try {
      return readdirSync(this.path).reduce((last, name) => Math.max(last, Number(name.split('control-')[1] ?? 0)), 0);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
      return 0;
    }
  }
}
