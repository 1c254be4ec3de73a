/**
 * One machine: its disk and its server. The server is the whole `@understudy/server`, on the disk, the network and the
 * time of the simulation.
 */

import type { ObjectStore } from '@understudy/backup';
import type { StandbyLoop } from '@understudy/cluster/internal/machine';
import type { SnapshotMeta } from '@understudy/raft-core';
import {
  type Config,
  createLogger,
  type RunningServer,
  type ServerDeps,
  type ServerEnd,
  startServer,
} from '@understudy/server';
import type { OpenMember, OpenServices, PeerMode, StandbyMode } from '@understudy/server/internal';
import type { MemoryFiles } from '@understudy/store/testing';
import { Violation } from '../violation.js';
import { BaseMachine, RESTART_MS } from './base-machine.js';
import type { Fleet } from './fleet.js';
import { environmentOf } from './virtual-environment.js';
import type { VirtualProcess } from './virtual-process.js';

/** After a server has refused its data directory. */
const RETRY_MS = 3_000;
/** The errors that a server explains to its operator. */
const REFUSALS = ['ConfigError', 'MemberRejectedError'];

const logger = createLogger('simulated', 'silent', 'json');

/** A server as a member, with its services. */
export type Peer = OpenMember & Pick<OpenServices, 'dispatcher' | 'ladder' | 'member'>;

export class Machine extends BaseMachine<RunningServer> {
  /** What its next process has for the state; by default far more than a run needs. */
  memoryLimit = { heapBytes: 2 ** 31, totalBytes: 2 ** 32 };
  /** The shares of its heap and its descriptors that its process seems to use. */
  processUsage = { heap: 0, descriptors: 0 };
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
  /** Its server may refuse to run, if it says why: some directory was emptied or replaced. */
  mayRefuse = false;
  /** Why its last process has refused to run; null if it has not. */
  refusal: string | null = null;
  /** Opens what its server finds at `--backup-url`. */
  openBackupStore: (() => ObjectStore) | null = null;
  /** The addresses that its name server has for any name; null if it has none. */
  resolveName: (() => readonly string[]) | null = null;
  generations: ServerDeps['generations'];
  /** Its last process has shut down cleanly, and no other has started. */
  isShutDown = false;
  private stillSinceMs = 0;

  constructor(
    protected override readonly fleet: Fleet,
    public config: Config,
  ) {
    super(fleet, config.name);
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

  get hostName(): string {
    return new URL(this.config.advertisePeerUrls[0] as string).hostname;
  }

  protected launch(process: VirtualProcess): void {
    this.isShutDown = false;
    this.startedAtMs = this.fleet.clock.now;
    const { drive, files, memoryLimit } = this;
    const environment = environmentOf(process, {
      clock: this.fleet.clock,
      net: this.fleet.net,
      drive,
      files,
      memoryLimit,
      processUsage: () => this.processUsage,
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
          this.program = server;
          void server.ended.then((end) => this.ended(end));
        },
        (error: unknown) => this.failed(error),
      );
    });
  }

  /** Hands over, and stops if that succeeds. */
  leave(): void {
    this.stopping = true;
    this.happens(() => void this.program?.leave());
  }

  override kill({ power = true } = {}): void {
    this.applied = this.peer?.state.applied ?? this.applied;
    super.kill({ power });
    this.startedAtMs = null;
    this.awaySinceMs ??= this.fleet.clock.now;
    this.peer = null;
    this.standby = null;
  }

  override wipe(files?: MemoryFiles): void {
    super.wipe(files);
    this.memberId = 0;
    this.refusal = null;
    // The flags of the founding have its former address.
    if (this.hostName !== this.name) this.config = { ...this.config, initialCluster: [], join: this.knownUrls };
  }

  override pause(): void {
    if (this.process?.standsStill !== false) return;
    super.pause();
    this.stillSinceMs = this.fleet.clock.now;
    this.awaySinceMs ??= this.stillSinceMs;
  }

  override resume(): void {
    if (this.process?.standsStill !== true) return;
    this.stoodStillMs += this.fleet.clock.now - this.stillSinceMs;
    this.resumedAtMs = this.fleet.clock.now;
    if (this.peer !== null) this.awaySinceMs = null;
    super.resume();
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

  /** What a program that embeds the server is told. Never settles if the process ends first. */
  whyNotReady(): Promise<string | null> {
    // The cast is sound: both forms of `startServer` return the same object.
    const server = this.program;
    return new Promise((resolve) => this.happens(() => resolve(server?.whyNotReady() ?? 'starting')));
  }

  call<T>(work: (peer: Peer) => Promise<T>): Promise<T> {
    return this.request(() => this.peer && work(this.peer));
  }

  private ended(end: ServerEnd): void {
    const hasLeft = end.kind === 'stopped' && end.hasLeft === true;
    this.isShutDown = end.kind === 'stopped';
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

  /** Even one comparison that finds a difference counts, although a member acts only on two. */
  private checkAlarms({ findings, isOutvoted }: Peer['member']): void {
    const { differing } = this.fleet;
    if (differing === null ? findings.repair.comparisons.different === 0 : differing === this || !isOutvoted) return;
    const text = `${this.name} finds a difference that no fault explains, at ${this.fleet.clock.now} ms`;
    this.fleet.violated(new Violation('no-false-alarm', text));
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
    member.node.on('tick', () => this.checkAlarms(served));
    member.node.on('leader-change', (change) => this.fleet.emit('leader', change));
    member.node.on('conf-change', ({ confState }) => this.fleet.emit('configuration', this, confState));
    void mode.ended.then(({ kind }) => {
      if (kind === 'removed' || kind === 'set-aside') this.fleet.emit('leaves', member.id);
      this.applied = member.state.applied;
      this.peer = null;
      this.awaySinceMs ??= this.fleet.clock.now;
    });
  }
}
