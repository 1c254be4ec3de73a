/**
 * The private folder in which an app and its member meet: their unix sockets, and the data if there is no `dir`. The
 * workers of one `node:cluster` share it, and so the member.
 *
 * Each member listens at `control-N`, and only if N - 1 has no listener. A path can be bound once, so of the members
 * that workers start at the same time, one stays. Nobody unlinks a dead socket, since two could do so in turn.
 */
import { lstatSync, mkdirSync, readdirSync, renameSync, rmSync, type Stats, writeFileSync } from 'node:fs';
import { connect, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { ClusterError } from '../contracts/cluster-error.js';

/** Begins the name of an empty file by which workers and successors recognize the folder of their app. */
const MARK = 'mark-';

/** File calls are synchronous, since the app may have filled the thread pool. */
export class MemberFolder {
  readonly path: string;
  readonly #owner: string | undefined;

  constructor(path: string, owner?: string) {
    this.path = path;
    this.#owner = owner;
  }

  get clientUrl(): string {
    return `unix://${join(this.path, 'client')}`;
  }

  get dataDir(): string {
    return join(this.path, 'data');
  }

  /** Where temporary data is set aside if it cannot be opened. */
  get damagedDir(): string {
    return `${this.dataDir}.damaged`;
  }

  /** Makes it if it is missing. Others can guess the path, so a folder that is there must be this user's alone. */
  ensure(): void {
    try {
      mkdirSync(this.path, { recursive: true, mode: 0o700 });
      if (!isPrivate(lstatSync(this.path))) throw new Error('other users have access to it');
      if (this.#owner !== undefined) this.mark(this.#owner);
    } catch (error) {
      const { code, syscall } = error as NodeJS.ErrnoException;
      // A member that exits has just removed it. The next attempt makes it again.
      if (code === 'ENOENT' && syscall !== 'mkdir') return;
      const text = `${this.path} cannot be used: ${(error as Error).message}; set TMPDIR to a folder that can be written`;
      throw new ClusterError('cannot-start', text, error);
    }
  }

  mark(mark: string): void {
    writeFileSync(join(this.path, MARK + mark), '');
  }

  /** None if it is missing or not this user's alone. */
  marks(): string[] {
    try {
      const names = isPrivate(lstatSync(this.path)) ? readdirSync(this.path) : [];
      return names.filter((name) => name.startsWith(MARK)).map((name) => name.slice(MARK.length));
    } catch {
      return [];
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
    if (!(await this.isAbandoned(last))) return null;
    return new Promise((resolve) => {
      server.on('error', () => resolve(null));
      server.listen(this.#control(last + 1), () => resolve(last + 1));
    });
  }

  /** Whether it is certain that its last member has exited. */
  async isAbandoned(generation = this.#generation()): Promise<boolean> {
    try {
      (await this.#dial(generation)).destroy();
      return false;
    } catch (error) {
      // Other errors, such as a full backlog, also occur while a member runs.
      const { code } = error as NodeJS.ErrnoException;
      return code === 'ENOENT' || code === 'ECONNREFUSED';
    }
  }

  /**
   * Deletes the folder with its data. Only its member or a successor may call it, when no app needs that data any more. The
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

function isPrivate(found: Stats): boolean {
  return found.isDirectory() && found.uid === process.getuid?.() && (found.mode & 0o077) === 0;
}
