/** The place where the machines of one archive run: a temporary folder, their addresses, and their processes. */
import { execFile } from 'node:child_process';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ServerProcess } from '@understudy/testbed';
import type { Addresses } from './addresses.js';
import { type Archive, EXPECTED_FILE } from './archives.js';

/** A cluster stores its backup URL. This one leads to the site wherever that is, since programs run in its folder. */
export const BACKUP_URL = 'file:///proc/self/cwd/backups';

type Resource = AsyncDisposable | Promise<AsyncDisposable>;

export class Site implements AsyncDisposable {
  readonly folder: string;
  readonly addresses: Addresses;
  readonly #release: () => Promise<void>;
  readonly #processes: ServerProcess[] = [];
  readonly #resources: Resource[] = [];

  static async create({ addresses }: Archive): Promise<Site> {
    const release = await addresses.reserve();
    return new Site(await mkdtemp(join(tmpdir(), 'stored-data-')), addresses, release);
  }

  private constructor(folder: string, addresses: Addresses, release: () => Promise<void>) {
    this.folder = folder;
    this.addresses = addresses;
    this.#release = release;
  }

  path(...parts: readonly string[]): string {
    return join(this.folder, ...parts);
  }

  /** Starts a Node script in the folder. It runs until it is stopped, or the site is disposed of. */
  start(script: string, args: readonly string[]): ServerProcess {
    const started = new ServerProcess('env', [`--chdir=${this.folder}`, process.execPath, script, ...args]);
    this.#processes.push(started);
    started.start();
    return started;
  }

  /** Runs a Node script in the folder to its end. Rejects with its output if it fails. */
  async run(script: string, args: readonly string[]): Promise<void> {
    await promisify(execFile)(process.execPath, [script, ...args], { cwd: this.folder });
  }

  /** Disposes of the resource with the site, even if it is still starting then. */
  use<Used extends Resource>(resource: Used): Used {
    this.#resources.push(resource);
    return resource;
  }

  async killAll(): Promise<void> {
    await Promise.all(this.#processes.map((started) => started.end('SIGKILL')));
  }

  async readExpected<Expected>(): Promise<Expected> {
    return JSON.parse(await readFile(this.path(EXPECTED_FILE), 'utf8'));
  }

  async writeExpected(expected: object): Promise<void> {
    await writeFile(this.path(EXPECTED_FILE), JSON.stringify(expected));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.killAll();
    await Promise.allSettled(this.#resources.map(async (resource) => (await resource)[Symbol.asyncDispose]()));
    await this.#release();
    await rm(this.folder, { recursive: true, force: true });
  }
}
