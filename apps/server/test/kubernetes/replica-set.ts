/** Servers in this process that are numbered and scaled as the pods of a StatefulSet. */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, waitUntil } from '@understudy/testbed';
import { type RunningServer, type StartOptions, startServer } from '../../src/index.js';

export class Replicas {
  /** Null while the orchestrator does not answer. */
  wanted: number | null = 1;
  readonly servers = new Map<number, RunningServer>();
  /** The lines of all machines. */
  readonly log: string[] = [];
  readonly clientUrls: readonly string[];
  readonly #peerUrls: readonly string[];
  readonly #directory: string;
  readonly #options: StartOptions;

  static async found(most: number, options: StartOptions): Promise<Replicas> {
    const urls = (await freePorts(2 * most)).map((port) => `http://127.0.0.1:${port}`);
    const replicas = new Replicas(urls, await mkdtemp(join(tmpdir(), 'replicas-')), options);
    await (await replicas.#start(0, {})).joined;
    return replicas;
  }

  private constructor(urls: readonly string[], directory: string, options: StartOptions) {
    this.clientUrls = urls.slice(0, urls.length / 2);
    this.#peerUrls = urls.slice(urls.length / 2);
    this.#directory = directory;
    this.#options = options;
  }

  /** Resolves when the machines beyond `count` have stopped, and the others run, but for those that are `late`. */
  async scale(count: number, late: readonly number[] = []): Promise<void> {
    this.wanted = count;
    await Promise.all(
      this.clientUrls.map((_, ordinal) => {
        if (ordinal >= count) return this.stop(ordinal);
        return this.servers.has(ordinal) || late.includes(ordinal) ? undefined : this.start(ordinal);
      }),
    );
  }

  start(ordinal: number, overrides: StartOptions = {}): Promise<RunningServer> {
    return this.#start(ordinal, { join: this.#peerUrls.toSpliced(ordinal, 1), ...overrides });
  }

  async stop(ordinal: number): Promise<void> {
    await this.servers.get(ordinal)?.stop();
    this.servers.delete(ordinal);
  }

  wipe(ordinal: number): Promise<void> {
    return rm(join(this.#directory, String(ordinal)), { recursive: true, force: true });
  }

  async ready(ordinal: number): Promise<void> {
    await waitUntil(`db-${ordinal} is ready`, async () => (await this.servers.get(ordinal)?.whyNotReady()) === null);
  }

  async end(): Promise<void> {
    await this.scale(0);
    await rm(this.#directory, { recursive: true, force: true });
  }

  async #start(ordinal: number, overrides: StartOptions): Promise<RunningServer> {
    const name = `db-${ordinal}`;
    const note = (_: object, text: string): void => void this.log.push(`${Date.now()} ${name}: ${text}`);
    const server = await startServer({
      ...{ name, dataDir: join(this.#directory, String(ordinal)), ballastBytes: 0 },
      listenClientUrls: this.clientUrls.slice(ordinal, ordinal + 1),
      listenPeerUrls: this.#peerUrls.slice(ordinal, ordinal + 1),
      logger: { debug: () => undefined, info: note, warn: note, error: note },
      replicaSet: { wanted: () => this.wanted, ordinalOf: ({ peerUrls }) => this.#peerUrls.indexOf(peerUrls[0] ?? '') },
      ...this.#options,
      ...overrides,
    });
    this.servers.set(ordinal, server);
    return server;
  }
}
