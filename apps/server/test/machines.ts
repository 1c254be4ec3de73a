/** Whole servers in this process, each on free ports, with a directory and a log of its own. */
import { readFileSync } from 'node:fs';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts, waitUntil } from '@understudy/testbed';
import pino from 'pino';
import { parseCommandLine } from '../src/config/command-line.js';
import { resolveConfig } from '../src/config/config.js';
import type { PeerMode } from '../src/modes/peer-mode.js';
import type { RunningServer } from '../src/running-server.js';
import { startServer } from '../src/start-server.js';

/** A ladder that moves within a second. */
export const QUICK_POLICY = 'stabilizationTime=100ms standbySyncInterval=200ms';

export class Machine {
  /** The message of each line. */
  readonly log: string[] = [];
  readonly lines: Record<string, unknown>[] = [];
  /** The host of its default URLs. */
  ownHost: string | null = null;
  #server: RunningServer | null = null;
  #mode: object | undefined;

  constructor(
    readonly name: string,
    readonly dataDir: string,
    readonly clientUrl: string,
    readonly peerUrl: string,
  ) {}

  /** The inside of a machine that is a member. */
  get services(): PeerMode['services'] {
    return (this.#mode as PeerMode).services;
  }

  get server(): RunningServer {
    if (this.#server === null) throw new Error(`${this.name} does not run`);
    return this.#server;
  }

  get registration(): string {
    return JSON.parse(readFileSync(join(this.dataDir, 'standby.json'), 'utf8')).registration;
  }

  /** `flags` come after the usual ones. */
  async start(...flags: readonly string[]): Promise<this> {
    const own = [`--name=${this.name}`, `--data-dir=${this.dataDir}`, '--ballast-bytes=0', '--bcrypt-cost=4'];
    const urls = [`--listen-client-urls=${this.clientUrl}`, `--listen-peer-urls=${this.peerUrl}`];
    const parsed = parseCommandLine([...own, ...urls, ...flags], {}, '0.0.0');
    if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
    const logger = pino({}, { write: (line) => this.#logged(JSON.parse(line)) });
    const onMode = (mode: object): void => {
      this.#mode = mode;
    };
    this.#server = await startServer(
      { logger, onMode },
      resolveConfig(parsed.flags, false, { peers: [], ownHost: this.ownHost }),
    );
    return this;
  }

  #logged(line: { msg: string }): void {
    this.lines.push(line);
    this.log.push(line.msg);
  }

  /** Resolves with the first such line. */
  logs(text: RegExp): Promise<string> {
    return waitUntil(`${this.name} logs ${text}`, () => this.log.find((line) => text.test(line)) ?? false);
  }

  async stop(): Promise<void> {
    await this.#server?.stop();
    this.#server = null;
  }

  async wipe(): Promise<void> {
    await this.stop();
    await rm(this.dataDir, { recursive: true, force: true });
  }
}

export class Machines {
  readonly #machines: Machine[] = [];

  private constructor(readonly directory: string) {}

  static async open(): Promise<Machines> {
    return new Machines(await mkdtemp(join(tmpdir(), 'machines-')));
  }

  /** It is not started yet. */
  async add(name: string, scheme = 'http'): Promise<Machine> {
    const [client, peer] = await freePorts(2);
    const dataDir = join(this.directory, `${this.#machines.length}-${name}`);
    const machine = new Machine(name, dataDir, `http://127.0.0.1:${client}`, `${scheme}://127.0.0.1:${peer}`);
    this.#machines.push(machine);
    return machine;
  }

  async start(name: string, ...flags: readonly string[]): Promise<Machine> {
    return (await this.add(name)).start(...flags);
  }

  /** Resolves with its path. */
  async file(name: string, content: string): Promise<string> {
    await writeFile(join(this.directory, name), content);
    return join(this.directory, name);
  }

  async end(): Promise<void> {
    await Promise.all(this.#machines.map((machine) => machine.stop()));
    await rm(this.directory, { recursive: true, force: true });
  }
}
