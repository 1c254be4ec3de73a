/**
 * Runs one server for the apps that are attached: one, or the workers of a `node:cluster`. It starts with the first and
 * ends with the last. Without `dir`, it hands over first, and deletes its data only if that has succeeded.
 */

import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import type { GenerationEvent } from '../contracts/generation.js';
import { hasTemporaryShare, type MemberOptions } from '../contracts/join-options.js';
import type { LogLevel } from '../contracts/logger.js';
import type { MemberFolder } from '../link/member-folder.js';
import { type AppMessage, onMessage, send } from '../link/messages.js';
import type { Apps } from './generations.js';
import type { Member } from './member.js';
import { keepOnlyMemory } from './predecessor.js';

/** An app waits for the end; or the app is dead, and its successor needs the port. */
type End = 'asked' | 'orphaned';

const HANDOVER_MS = { asked: 25_000, orphaned: 2000 } as const;
/** For what follows the handover. */
const STOP_MS = { asked: 5000, orphaned: 1500 } as const;
const STATUS_MS = { ready: 500, notReady: 200, repeated: 2000 } as const;
/** The lines for an app that is blocked wait up to this size; later ones are dropped. */
const MAX_UNSENT_BYTES = 1024 * 1024;

export class MemberProcess {
  readonly #folder: MemberFolder;
  /** No earlier member has left data in the folder. */
  readonly #isFirst: boolean;
  /** The attached apps, each with the time to live of its leases in milliseconds. */
  readonly #apps = new Map<Socket, Map<string, number>>();
  /** What each app has last said about its calls of `recover`. */
  readonly #recoveries = new WeakMap<Socket, Extract<AppMessage, { type: 'recover' }>>();
  /** Get the log: the attached apps, and the last one while it waits for the end. */
  readonly #readers = new Set<Socket>();
  readonly #build: string;
  /** The apps that would start the same program with the same options. */
  readonly #satisfied = new WeakSet<Socket>();
  #options: MemberOptions | undefined;
  #member: Promise<Member> | null = null;
  #revoking: Promise<unknown> = Promise.resolve();
  #generation: GenerationEvent | undefined;
  #ending = false;
  #restarting = false;

  constructor(folder: MemberFolder, isFirst: boolean, build: string) {
    this.#build = build;
    this.#folder = folder;
    this.#isFirst = isFirst;
  }

  accept(socket: Socket): void {
    socket.once('close', () => this.#died(socket));
    onMessage<AppMessage>(socket, (message) => {
      // An app that comes now finds the connection closed by the end, and starts the next member.
      if (this.#ending) return;
      if (message.type === 'attach') this.#attach(socket, message.options, message.build);
      else if (message.type === 'lease') this.#noteLease(socket, message);
      else if (message.type === 'recover') this.#recoveries.set(socket, message);
      else this.#leave(socket, message.forGood);
    });
  }

  endIfUnused(): void {
    if (this.#apps.size === 0) void this.#end('orphaned', false);
  }

  #attach(socket: Socket, options: MemberOptions, build: string): void {
    this.#options ??= options;
    if (build === this.#build && isDeepStrictEqual(options, this.#options)) this.#satisfied.add(socket);
    this.#apps.set(socket, new Map());
    this.#readers.add(socket);
    this.#member ??= this.#start(options);
  }

  #noteLease(socket: Socket, { id, has, ttlSeconds }: Extract<AppMessage, { type: 'lease' }>): void {
    if (has) this.#apps.get(socket)?.set(id, ttlSeconds * 1000);
    else this.#apps.get(socket)?.delete(id);
  }

  get #allApps(): Apps {
    const recovering = (): Socket[] => [...this.#apps.keys()].filter((app) => this.#recoveries.get(app)?.isRequested);
    return {
      leases: () => new Map([...this.#apps.values()].flatMap((leases) => [...leases])),
      isRequested: () => recovering().length > 0,
      mayYield: () => recovering().some((app) => this.#recoveries.get(app)?.mayYield),
      onRefused: (text) => {
        for (const app of recovering()) {
          if (this.#recoveries.get(app)?.mayYield === false) send(app, { type: 'recovery-refused', text });
        }
      },
      onGeneration: (event) => {
        const { message, ...fields } = event;
        this.#generation = event;
        this.#log('warn', { code: 'new-generation', ...fields }, message);
      },
    };
  }

  #leave(socket: Socket, forGood: boolean): void {
    this.#apps.delete(socket);
    if (this.#apps.size === 0) void this.#end('asked', forGood);
    else if (this.#readers.delete(socket)) socket.end();
    this.#restartIfSuperseded();
  }

  /** Its locks are free at once: a dead process does not continue, as a paused one would. */
  #died(socket: Socket): void {
    if (this.#restarting) return;
    const leases = this.#apps.get(socket);
    // An app that is killed while it waits for the end leaves no more time than any other.
    if (this.#readers.delete(socket) && this.#ending) this.#exitWithin('orphaned');
    if (leases === undefined) return;
    this.#apps.delete(socket);
    this.#revoking = Promise.all([this.#revoking, this.#member?.then((member) => member.revoke([...leases.keys()]))]);
    this.endIfUnused();
    this.#restartIfSuperseded();
  }

  /** Workers that are reloaded one by one always keep a member running, so it would never get their changes. */
  #restartIfSuperseded(): void {
    if ([...this.#apps.keys()].some((socket) => this.#satisfied.has(socket))) return;
    void this.#restart('its workers have other options or another release now');
  }

  /** Exits with its vote and data kept. The apps start the next member. */
  async #restart(cause: string): Promise<void> {
    if (this.#ending) return;
    this.#ending = true;
    this.#restarting = true;
    const reason = `the member restarts, since ${cause}`;
    this.#log('info', {}, reason);
    const status = { ready: false, reason, role: null, address: null, clientUrl: null, pid: process.pid };
    for (const socket of this.#apps.keys()) send(socket, { type: 'status', status, restarts: true });
    setTimeout(() => process.exit(0), STOP_MS.asked);
    await this.#revoking;
    await (await this.#member)?.close();
    process.exit(0);
  }

  async #start(options: MemberOptions): Promise<Member> {
    try {
      // Only now, since a process that finds another member in the folder ends at once.
      const { Member } = await import('./member.js');
      const at = (level: LogLevel) => (fields: object, text: string) => this.#log(level, fields, text);
      const member = await Member.start(this.#folder, options, this.#allApps, {
        info: at('info'),
        warn: at('warn'),
        error: at('error'),
      });
      void this.#report(member);
      void member.outdated.then(() => this.#restart('peers shows that this copy has another address'));
      // The apps start the next one, with the same data.
      void member.ended.then(() => this.#ending || process.exit(1));
      return member;
    } catch (error) {
      for (const socket of this.#readers) send(socket, { type: 'failed', text: (error as Error).message });
      // The data may be that of a predecessor.
      if (this.#isFirst && !existsSync(this.#folder.dataDir)) this.#folder.remove();
      process.exit(1);
    }
  }

  async #report(member: Member): Promise<void> {
    let status = await member.status();
    const tell = (): void => {
      if (this.#restarting) return;
      const whole = { ...status, ...(this.#generation && { generation: this.#generation }) };
      for (const socket of this.#apps.keys()) {
        if (socket.writableLength < MAX_UNSENT_BYTES) send(socket, { type: 'status', status: whole, canRecover: true });
      }
    };
    // The next status may wait for the cluster, and an app takes silence for a hang.
    setInterval(tell, STATUS_MS.repeated);
    while (!this.#ending) {
      tell();
      await sleep(status.ready ? STATUS_MS.ready : STATUS_MS.notReady);
      if (!this.#ending) status = await member.status();
    }
  }

  /** To one app, so that the workers' common log has each line once. */
  #log(level: LogLevel, fields: object, text: string): void {
    const reader = [...this.#readers].find(({ writable }) => writable);
    if (reader !== undefined && reader.writableLength < MAX_UNSENT_BYTES) {
      send(reader, { type: 'log', level, fields, text });
    }
  }

  async #end(how: End, forGood: boolean): Promise<void> {
    if (this.#ending) return;
    this.#ending = true;
    this.#exitWithin(how);
    await this.#revoking;
    this.#exit((await (await this.#member)?.stop(forGood, HANDOVER_MS[how])) === true);
  }

  #exitWithin(how: End): void {
    setTimeout(() => this.#exit(false), HANDOVER_MS[how] + STOP_MS[how]);
  }

  #exit(hasHandedOver: boolean): void {
    // If no server was started here, the folder may have the data of an earlier member.
    const isNeeded = this.#options === undefined ? !this.#isFirst : hasTemporaryShare(this.#options);
    if (!isNeeded) this.#folder.remove();
    else if (hasHandedOver) keepOnlyMemory(this.#folder);
    process.exit(0);
  }
}
