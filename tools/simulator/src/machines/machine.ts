/**
 * One machine: its disk and its server. The server is the whole `@understudy/server`, on the disk, the network and the
 * time of the simulation.
 */
import type { ObjectStore } from '@understudy/backup';
import type { SnapshotMeta } from '@understudy/raft-core';
import {
  type Config,
  createLogger,
  type ListeningServer,
  type RunningServer,
  type ServerDeps,
  type ServerEnd,
  startServer,
} from '@understudy/server';
import type { OpenMember, OpenServices, PeerMode, StandbyLoop, StandbyMode } from '@understudy/server/testing';
import { MemoryFile, MemoryFiles } from '@understudy/store/testing';
import { Drive } from './drive.js';
import type { Fleet } from './fleet.js';
import { environmentOf } from './virtual-environment.js';
import { COMMON_CLOCKS, VirtualProcess } from './virtual-process.js';

const LATENCY_MS = 1;
/** After a process has ended because of its drive. */
const RESTART_MS = 500;
/** After a server has refused its data directory. */
const RETRY_MS = 3_000;
/** The share of calls to a paused process that it reads before the messages of its peers. */
const OVERTAKES = 0.5;
/** The errors that a server explains to its operator. */
const REFUSALS = ['ConfigError', 'MemberRejectedError'];
const BOOT_ID = '/proc/sys/kernel/random/boot_id';

const logger = createLogger('simulated', 'silent', 'json');

/** A server as a member, with its services. */
export type Peer = OpenMember & Pick<OpenServices, 'dispatcher' | 'ladder' | 'member'>;

/** The connection ended without an answer. */
export class HungUp extends Error {
  override readonly name = 'HungUp';

  constructor(machine: string) {
    super(`${machine} hung up`);
  }
}

export class Machine {
  /** Unique in the fleet. A machine that takes over a member's disk may run with that member's `--name`. */
  readonly name: string;
  files = new MemoryFiles();
  readonly drive = new Drive();
  /** What its next process has for the state; by default far more than a run needs. */
  memoryLimit = { heapBytes: 2 ** 31, totalBytes: 2 ** 32 };
  peer: Peer | null = null;
  /** When `peer` began. */
  peerSinceMs = 0;
  standby: StandbyLoop | null = null;
  /** 0 if it is no member. Kept while no process runs. */
  memberId = 0;
  /** The applied index of its last process when that ended. */
  applied: SnapshotMeta | null = null;
  /** When the running process started; null if there is none. */
  startedAtMs: number | null = null;
  /** The total time of its past pauses. */
  stoodStillMs = 0;
  /** Since when it has been no member, or paused; null while it serves. */
  awaySinceMs: number | null = 0;
  /** When its last pause ended. */
  resumedAtMs = 0;
  /** What `performance.now()` shows when its process starts; null for the clock that all share. */
  uptimeMs: number | null = null;
  /** What `Date.now()` shows at the beginning of the run. */
  epochMs = COMMON_CLOCKS.epochMs;
  /** Its server may refuse to run, if it says why: some directory was emptied or replaced. */
  mayRefuse = false;
  /** Why its last process has refused to run; null if it has not. */
  refusal: string | null = null;
  /** Opens what its server finds at `--backup-url`. */
  openBackupStore: (() => ObjectStore) | null = null;
  /** The addresses that its name server has for any name; null if it has none. */
  resolveName: (() => readonly string[]) | null = null;
  generations: ServerDeps['generations'];
  private boots = 0;
  /** A kill also ends the attempts of the service manager to start the server again. */
  private kills = 0;
  private stillSinceMs = 0;
  private process: VirtualProcess | null = null;
  /** Null until it has started. */
  private server: RunningServer | null = null;
  private stopping = false;
  /** To be started as soon as it has stopped. */
  private startsAgain = false;
  /** Waiting external calls, as functions that end them without an answer. */
  private readonly calls = new Set<() => void>();

  constructor(
    private readonly fleet: Fleet,
    public config: Config,
  ) {
    this.name = config.name;
  }

  get running(): boolean {
    return this.process !== null;
  }

  /** The code that runs now is that of its process. */
  get isCurrent(): boolean {
    return this.process !== null && this.process === VirtualProcess.current;
  }

  /** Its process is stopping, or its member has failed. */
  get isEnding(): boolean {
    return this.stopping || this.peer?.node.failure != null;
  }

  /** Its process runs, is not paused, and has no mode yet. */
  get starts(): boolean {
    return this.process?.standsStill === false && this.peer === null && this.standby === null;
  }

  /** It is a member and is not paused. */
  get serves(): boolean {
    return this.peer !== null && this.process?.standsStill === false;
  }

  /** It is a member, and has both of its streams to that one. */
  isConnectedTo(memberId: number): boolean {
    return this.inspect(() => this.peer?.transport.peerStatus(memberId)?.connected === true);
  }

  /** The addresses at which it looks for its cluster. */
  get knownUrls(): readonly string[] {
    const members = this.peer?.state.members.list() ?? this.standby?.cluster?.members ?? [];
    const { initialCluster, join } = this.config;
    return [...join, ...[...initialCluster, ...members].flatMap(({ peerUrls }) => peerUrls)];
  }

  /** The host name of its address. */
  get hostName(): string {
    return new URL(this.config.advertisePeerUrls[0] as string).hostname;
  }

  start(): void {
    if (this.process !== null) {
      this.startsAgain = this.stopping;
      return;
    }
    const { now } = this.fleet.clock;
    const monotonicMs = this.uptimeMs === null ? 0 : this.uptimeMs - now;
    const process = new VirtualProcess(this.name, { monotonicMs, epochMs: this.epochMs });
    this.process = process;
    this.startedAtMs = now;
    this.fleet.net.place(this.name, this.hostName);
    const { drive, files, memoryLimit } = this;
    drive.failedWrite = false;
    drive.logWaitsSinceMs = null;
    // The file is never synced, so a power cut takes it.
    if (files.get(BOOT_ID) === undefined)
      files.set(BOOT_ID, new MemoryFile(Buffer.from(`${++this.boots}`.padStart(32, '0'))));
    const environment = environmentOf(process, {
      clock: this.fleet.clock,
      net: this.fleet.net,
      drive,
      files,
      memoryLimit,
      openBackupStore: this.openBackupStore,
      resolveName: this.resolveName,
    });
    this.happens(() => {
      const onMode = (mode: object): void => this.begins(mode as PeerMode | StandbyMode);
      const { replicaSet } = this.fleet;
      const { generations } = this;
      const optional = { ...(replicaSet && { replicaSet }), ...(generations && { generations }) };
      startServer({ logger, environment, onMode, ...optional }, this.config).then(
        (server) => {
          this.server = server;
          void server.ended.then((end) => this.ended(end));
        },
        (error: unknown) => this.failed(error),
      );
    });
  }

  /** Stops the server, as a signal does. One that is still starting is killed. */
  stop(): void {
    const { server } = this;
    this.stopping = server !== null;
    if (server === null) this.kill();
    else this.happens(() => void server.stop());
  }

  /** Hands over, and stops if that succeeds. */
  leave(): void {
    this.stopping = true;
    this.happens(() => void (this.server as ListeningServer | null)?.leave());
  }

  /** Ends the process at once. Without power, unsynced data is lost, and no connection is closed. */
  kill({ power = true } = {}): void {
    const { process } = this;
    this.kills++;
    if (process === null) return;
    this.applied = this.peer?.state.applied ?? this.applied;
    process.end();
    if (power) {
      this.files.closeAll();
      this.fleet.net.closeAll(process);
      for (const hungUp of this.calls) hungUp();
    } else {
      this.files.crash((unsynced) => this.fleet.random.integer(0, unsynced));
      this.fleet.net.unplug(this.name);
    }
    this.calls.clear();
    this.process = null;
    this.server = null;
    this.stopping = false;
    this.startsAgain = false;
    this.startedAtMs = null;
    this.awaySinceMs ??= this.fleet.clock.now;
    this.peer = null;
    this.standby = null;
  }

  /** Kills the process. Its service manager restarts it after `downMs`, unless it is stopped or killed meanwhile. */
  crash(downMs: number, { power = true } = {}): void {
    this.kill({ power });
    const { kills } = this;
    this.fleet.clock.after(downMs, () => kills === this.kills && this.start());
  }

  /** Ends the process; everything on the disk is lost, or replaced by these files. */
  wipe(files = new MemoryFiles()): void {
    this.kill();
    this.files = files;
    this.drive.fullSinceMs = null;
    this.memberId = 0;
    this.refusal = null;
    // The flags of the founding have its former address.
    if (this.hostName !== this.name) this.config = { ...this.config, initialCluster: [], join: this.knownUrls };
  }

  /** Pauses the process: after `resume`, it first handles everything that arrived meanwhile. */
  pause(): void {
    if (this.process?.standsStill !== false) return;
    this.process.pause();
    this.stillSinceMs = this.fleet.clock.now;
    this.awaySinceMs ??= this.stillSinceMs;
  }

  resume(): void {
    if (this.process?.standsStill !== true) return;
    this.stoodStillMs += this.fleet.clock.now - this.stillSinceMs;
    this.resumedAtMs = this.fleet.clock.now;
    if (this.peer !== null) this.awaySinceMs = null;
    this.process.resume((work) => this.fleet.clock.after(0, work));
  }

  /** Moves the wall clock, also for a running process. The monotonic clock is not affected. */
  stepClock(byMs: number): void {
    this.epochMs += byMs;
    if (this.process !== null) this.process.clocks = { ...this.process.clocks, epochMs: this.epochMs };
  }

  /** The machine has another host name from its next start on. */
  move(hostName: string): void {
    const moved = (urls: readonly string[]): string[] => urls.map((url) => url.replace(this.hostName, hostName));
    const { advertiseClientUrls, advertisePeerUrls } = this.config;
    this.config = {
      ...this.config,
      advertiseClientUrls: moved(advertiseClientUrls),
      advertisePeerUrls: moved(advertisePeerUrls),
    };
  }

  /** Reads something of the server that depends on its clocks. */
  inspect<T>(read: () => T): T {
    return this.process === null ? read() : this.process.inspect(read);
  }

  /** What a program that embeds the server is told. Never settles if the process ends first. */
  whyNotReady(): Promise<string | null> {
    // The cast is sound: both forms of `startServer` return the same object.
    const server = this.server as ListeningServer | null;
    return new Promise((resolve) => this.happens(() => resolve(server?.whyNotReady() ?? 'starting')));
  }

  /** An external call. Rejects if the machine does not answer, or ends first. */
  call<T>(work: (peer: Peer) => Promise<T>): Promise<T> {
    const { clock } = this.fleet;
    return new Promise<T>((resolve, reject) => {
      const hungUp = (): void => clock.after(LATENCY_MS, () => reject(new HungUp(this.name)));
      if (this.process === null) return hungUp();
      this.calls.add(hungUp);
      const first = this.process.standsStill && this.fleet.random.chance(OVERTAKES);
      const answer = (settle: () => void): void => {
        this.calls.delete(hungUp);
        // This is no longer an event of the machine.
        clock.after(LATENCY_MS, settle);
      };
      this.happens(() => {
        if (this.peer === null) return answer(() => reject(new HungUp(this.name)));
        work(this.peer).then(
          (result) => answer(() => resolve(result)),
          (error: unknown) => answer(() => reject(error)),
        );
      }, first);
    });
  }

  /** Runs external events as events of the machine's process. */
  private happens(work: () => void, first = false): void {
    const { process } = this;
    if (process !== null) this.fleet.clock.after(0, () => process.run(work, first));
  }

  private ended(end: ServerEnd): void {
    const hasLeft = end.kind === 'stopped' && end.hasLeft === true;
    if (hasLeft) this.fleet.emit('left', this);
    // Its service manager starts it again.
    if (hasLeft && !this.stopping) this.startsAgain = true;
    if (end.kind === 'failed') this.failed(end.error);
    else if (this.stopping || hasLeft) this.fleet.clock.after(0, () => this.stopped());
    else this.fleet.failed(this, end.reason);
  }

  /** Only its disk may end a server; it is then started again, as by a service manager. */
  private failed(error: unknown): void {
    const { message, name } = error as Error;
    const refuses = this.mayRefuse && REFUSALS.includes(name);
    const isFull = this.drive.wasFull && name === 'DiskFullError';
    if (!this.drive.failedWrite && !isFull && !refuses) {
      this.fleet.failed(this, error);
      return;
    }
    if (refuses) this.refusal = message;
    this.fleet.emit('ends', this, message);
    this.happens(() => this.crash(refuses ? RETRY_MS : RESTART_MS));
  }

  private stopped(): void {
    const { startsAgain } = this;
    this.kill();
    if (startsAgain) this.start();
  }

  private begins(mode: PeerMode | StandbyMode): void {
    this.memberId = mode.memberId;
    this.refusal = null;
    if (mode.kind === 'standby') {
      this.standby = mode.loop;
      void mode.ended.then(() => {
        this.standby = null;
      });
      return;
    }
    const { member, services } = mode;
    // The cast is sound: a mode begins when its services are open.
    const { dispatcher, ladder, member: served } = services as OpenServices;
    this.peer = { ...member, dispatcher, ladder, member: served };
    this.peerSinceMs = this.fleet.clock.now;
    this.awaySinceMs = null;
    this.fleet.emit('peer', this.peer);
    member.node.on('leader-change', (change) => this.fleet.emit('leader', change));
    member.node.on('conf-change', ({ confState }) => this.fleet.emit('configuration', this, confState));
    void mode.ended.then(({ kind }) => {
      if (kind === 'removed') this.fleet.emit('leaves', member.id);
      this.applied = member.state.applied;
      this.peer = null;
      this.awaySinceMs ??= this.fleet.clock.now;
    });
  }
}
