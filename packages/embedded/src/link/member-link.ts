/**
 * The app's side of the connection to its member. It starts the member's process if none runs, and again if it dies or hangs.
 * The member ends when its last connection does, so no way in which the app ends leaves it behind.
 */
import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import type { Socket } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { ClusterError } from '../contracts/cluster-error.js';
import type { GenerationEvent } from '../contracts/generation.js';
import type { MemberOptions, ResolvedOptions } from '../contracts/join-options.js';
import type { ClusterLogger } from '../contracts/logger.js';
import type { ClusterStatus } from '../contracts/status.js';
import { chooseFolder, thisProcess } from './folder-choice.js';
import type { MemberFolder } from './member-folder.js';
import { type AppMessage, type MemberMessage, onMessage, send } from './messages.js';
import { buildOf, spawnMember } from './spawn-member.js';

const POLL_MS = 10;
/** Processes that one attempt starts: one may lose to the member of another worker, which may be about to end. */
const MAX_SPAWNS = 4;
/** The pause before the next start doubles while members die young. */
const RESTART_MS = { first: 50, max: 5000, young: 10_000 } as const;
/** Longer than the member takes to leave. */
const LEAVE_MS = 35_000;

/** Counted in ticks of the app's own timer, so that a blocked app does not take its member for silent. */
const SILENT_SECONDS = { notReady: 5, killed: 30 } as const;

/** The folders of this process's links. Global, since a process may load both builds of this package, or reload it. */
const IN_USE = Symbol.for('@understudy/embedded folders in use');
const globals = globalThis as { [IN_USE]?: Set<string> };
globals[IN_USE] ??= new Set();
const foldersInUse = globals[IN_USE];

interface Recovery {
  readonly mayYield: boolean;
  readonly refuse: (reason: string) => void;
}

export class MemberLink extends EventEmitter<{ status: []; generation: [GenerationEvent] }> {
  readonly folder: MemberFolder;
  status: ClusterStatus = { ready: false, reason: 'starting', role: null, address: null, clientUrl: null, pid: null };
  readonly #program: string;
  readonly #build: string;
  readonly #options: MemberOptions;
  readonly #logger: ClusterLogger;
  /** Each with its time to live in seconds. */
  readonly #leases = new Map<bigint, number>();
  readonly #leaving = new AbortController();
  #socket: Socket | null = null;
  #supervision: Promise<void> = Promise.resolve();
  #forGood = false;
  /** The calls of `recover` that wait. */
  readonly #recoveries = new Set<Recovery>();
  /** The member has said that it exits in order to be started again. */
  #restarts = false;

  constructor(program: string, { member, logger }: ResolvedOptions) {
    super();
    this.setMaxListeners(0);
    this.#program = program;
    this.#build = buildOf(program);
    this.#options = member;
    this.#logger = logger;
    let instance = 0;
    do this.folder = chooseFolder(thisProcess(), member, instance++);
    while (foldersInUse.has(this.folder.path));
  }

  /** @throws ClusterError `cannot-start` */
  async start(): Promise<void> {
    foldersInUse.add(this.folder.path);
    try {
      this.#supervision = this.#supervise(await this.#attach());
    } catch (error) {
      foldersInUse.delete(this.folder.path);
      throw error;
    }
  }

  /** `ttlSeconds` is 0 when the lease is given up. */
  noteLease(id: bigint, ttlSeconds: number): void {
    const has = ttlSeconds > 0;
    if (has) this.#leases.set(id, ttlSeconds);
    else this.#leases.delete(id);
    this.#send({ type: 'lease', id: String(id), has, ttlSeconds });
  }

  /** Allows the copies to give up data, until the returned function is called. */
  requestRecovery(recovery: Recovery): () => void {
    this.#recoveries.add(recovery);
    this.#sendRecovery();
    return () => {
      this.#recoveries.delete(recovery);
      this.#sendRecovery();
    };
  }

  /** Resolves when the member has ended, or at once if other workers still use it. */
  async leave(forGood: boolean): Promise<void> {
    this.#forGood = forGood;
    this.#leaving.abort();
    this.#send({ type: 'leave', forGood });
    const timer = setTimeout(() => this.#socket?.destroy(), LEAVE_MS);
    await this.#supervision;
    clearTimeout(timer);
    foldersInUse.delete(this.folder.path);
  }

  async #supervise(first: Attachment): Promise<void> {
    const { signal } = this.#leaving;
    let attachment: Attachment | null = first;
    for (let pauseMs = 0; ;) {
      const sinceMs = performance.now();
      await attachment?.closed;
      this.#setStatus({ ...this.status, ready: false, reason: 'the member does not run', role: null, pid: null });
      const isPlanned = this.#restarts;
      this.#restarts = false;
      if (signal.aborted && !isPlanned) return;
      if (attachment && !isPlanned) this.#logger.warn({}, 'the process of the member has exited; restarting it');
      const diedYoung = performance.now() - sinceMs < RESTART_MS.young;
      pauseMs = diedYoung ? Math.min(RESTART_MS.max, 2 * pauseMs || RESTART_MS.first) : 0;
      // A copy that leaves now starts its member once more, which has the data to hand over.
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined);
      attachment = await this.#attach().catch((error: Error) => {
        this.#logger.error({}, `the member cannot start: ${error.message}`);
        return null;
      });
    }
  }

  /** Resolves when the member's server has started. */
  async #attach(): Promise<Attachment> {
    let child: ChildProcess | undefined;
    let fault: string | null = 'none was started';
    try {
      for (let spawns = 0; ; await sleep(POLL_MS)) {
        this.folder.ensure();
        const socket = await this.folder.connect();
        const attachment = socket && (await this.#greet(socket));
        if (attachment !== null) return attachment;
        if (fault === null) continue;
        if (++spawns > MAX_SPAWNS)
          throw new ClusterError('cannot-start', `the member's process cannot start: ${fault}`);
        fault = null;
        child = spawnMember(this.#program, this.folder.path, this.#build)
          .on('error', (error) => (fault = error.message))
          .on('exit', (code, signal) => (fault = `it exited with ${signal ?? `exit code ${code}`}`));
      }
    } finally {
      // Until now, this pipe has kept it from ending without an app.
      child?.stdin?.destroy();
      child?.unref();
    }
  }

  /** Null if the member ends without an answer. */
  #greet(socket: Socket): Promise<Attachment | null> {
    const closed = new Promise<void>((resolve) => socket.once('close', () => resolve()));
    this.#socket = socket;
    this.#send({ type: 'attach', options: this.#options, build: this.#build });
    for (const [id, ttlSeconds] of this.#leases) this.noteLease(id, ttlSeconds);
    if (this.#leaving.signal.aborted) this.#send({ type: 'leave', forGood: this.#forGood });
    const heard = this.#watchSilence(closed);
    return new Promise((resolve, reject) => {
      let failure: ClusterError | undefined;
      void closed.then(() => {
        if (failure !== undefined) reject(failure);
        else resolve(this.#leaving.signal.aborted ? { closed } : null);
      });
      onMessage<MemberMessage>(socket, (message) => {
        if (message.type === 'log') this.#logger[message.level](message.fields, message.text);
        else if (message.type === 'failed') failure = new ClusterError('cannot-start', message.text);
        else if (message.type === 'recovery-refused') this.#refuseRecovery(message.text);
        else {
          heard();
          this.#restarts = message.restarts === true;
          // This may be another member than the one that got the request.
          if (this.#recoveries.size > 0) this.#sendRecovery();
          this.#setStatus(message.status);
          resolve({ closed });
        }
      });
    });
  }

  /** Returns what to call at each status. Before the first one, the member may take long to open its data. */
  #watchSilence(closed: Promise<void>): () => void {
    let seconds = Number.NEGATIVE_INFINITY;
    const timer = setInterval(() => {
      const { pid } = this.status;
      // A member that leaves reports no more.
      if (pid === null || this.#leaving.signal.aborted) return;
      seconds += 1;
      if (seconds === SILENT_SECONDS.notReady) {
        this.#setStatus({ ...this.status, ready: false, reason: 'the process of the member does not answer' });
      } else if (seconds === SILENT_SECONDS.killed) {
        this.#logger.error({ pid }, `the process of the member has not answered for ${seconds} s; it is killed`);
        try {
          process.kill(pid, 'SIGKILL');
        } catch {
          // Another worker was first.
        }
      }
    }, 1000).unref();
    void closed.then(() => clearInterval(timer));
    return () => {
      seconds = 0;
    };
  }

  #sendRecovery(): void {
    const mayYield = [...this.#recoveries].some((each) => each.mayYield);
    this.#send({ type: 'recover', isRequested: this.#recoveries.size > 0, mayYield });
  }

  #refuseRecovery(reason: string): void {
    for (const { mayYield, refuse } of this.#recoveries) if (!mayYield) refuse(reason);
  }

  #send(message: AppMessage): void {
    if (this.#socket !== null) send(this.#socket, message);
  }

  #setStatus(status: ClusterStatus): void {
    const known = this.status.generation;
    const { generation = known } = status;
    this.status = { ...status, ...(generation && { generation }) };
    if (generation !== undefined && !isDeepStrictEqual(generation, known)) this.emit('generation', generation);
    this.emit('status');
  }
}

interface Attachment {
  readonly closed: Promise<void>;
}
