/** The process as a member: it serves clients from an opened member, and closes the services when `MemberLifecycle` says so. */

import { setTimeout } from 'node:timers/promises';
import {
  type IdentityStatus,
  type LifecycleHost,
  type LocalMachine,
  MemberLifecycle,
  MemberRejectedError,
  type MemberRejection,
  type Mode,
  type ModeEnd,
  type NoMember,
  type OwnAddress,
  Rejections,
  type StartContext,
} from '@understudy/cluster/internal';
import { explainDiskFull } from '@understudy/data-dir';
import { ClusterService } from '@understudy/protocol';
import { formatId, type ReplicatedState } from '@understudy/state-machine';
import { markWiped, wipedText } from '../bootstrap/wiped-mark.js';
import type { Config } from '../config/config.js';
import { LeaderCalls } from '../dispatch/leader-calls.js';
import { type OpenMember, openMember } from '../member/open/open-member.js';
import { openTraces, type Traces } from '../telemetry/traces.js';
import { localMachine, type MachineDeps } from './local-machine.js';
import { type OpenServices, openServices, type ServicesDeps } from './open-services.js';

/** A stop waits only so long for the index, and begins no save that would take longer. */
const MAX_SAVE_MS = 2000;
const MAX_SAVED_RECORDS = 1_000_000;

export interface PeerModeDeps extends MachineDeps, Pick<ServicesDeps, 'replicaSet' | 'processDetectors' | 'attached'> {}

/**
 * If this machine is not a member, returns what it is instead. Throws if it cannot start; then nothing is left open but
 * the ports.
 */
export async function openPeerMode(
  deps: PeerModeDeps,
  config: Config,
  context: StartContext,
): Promise<PeerMode | NoMember> {
  const traces = config.tracing ? await openTraces(config.tracing, deps.logger) : null;
  const rejections = new Rejections();
  const machine = localMachine(deps, config);
  const started = await openMember({ ...deps, machine, onRejected: rejections.report }, config, context);
  if (started.kind !== 'member') return started;
  const { member, address } = started;
  try {
    // The node may have failed before there was a listener.
    if (member.node.failure !== null) throw member.node.failure;
    const mode = new PeerMode({ ...deps, machine, traces, address }, config, member, rejections);
    await mode.open();
    return mode;
  } catch (error) {
    deps.peerPort.release();
    // The first error is the cause; one from closing must not replace it.
    await member.node.stop().catch(() => undefined);
    throw error;
  }
}

interface RunningDeps extends PeerModeDeps {
  readonly machine: LocalMachine;
  readonly traces: Traces | null;
  readonly address: OwnAddress;
}

export class PeerMode implements Mode {
  readonly kind = 'peer';
  readonly #deps: RunningDeps;
  readonly #config: Config;
  readonly member: OpenMember;
  readonly services: OpenServices;
  readonly probes: OpenServices['probes'];
  /** See `HealthSource`. */
  readonly whyNotServing: () => Promise<string | null>;
  readonly #lifecycle: MemberLifecycle;
  #indexSaved: Promise<void> | undefined;
  readonly joined: Promise<void>;
  readonly ended: Promise<ModeEnd>;

  constructor(deps: RunningDeps, config: Config, member: OpenMember, rejections: Rejections) {
    this.#deps = deps;
    this.#config = config;
    this.member = member;
    const reopen = (whileClosed: () => Promise<void>): void =>
      void this.#lifecycle.stop({ kind: 'damaged' }, whileClosed);
    const identity: IdentityStatus = { secondLeader: null };
    const services = openServices({ ...deps, opened: member, identity, onRejected: rejections.report, reopen }, config);
    this.services = services;
    this.probes = services.probes;
    this.whyNotServing = services.whyNotServing;
    this.joined = this.services.joined;
    this.#lifecycle = new MemberLifecycle(deps.machine, {
      member,
      rejections,
      address: deps.address,
      status: identity,
      updateUrls: this.#urlUpdater(),
      onLeaving: () => void this.#stopServing(),
      close: (end, closeMember) => this.#close(end, closeMember),
      abort: (error) => this.#abort(error),
      release: () => this.#release(),
      refuseWiped: config.join.length === 0 ? () => this.#refuseWiped() : undefined,
    });
    this.ended = this.#lifecycle.ended;
  }

  get memberId(): number {
    return this.member.id;
  }

  /** Begins to serve clients, unless the cluster rejects this member. To be called once. */
  async open(): Promise<void> {
    const { logger, clientPort } = this.#deps;
    const { services } = this;
    const { id, clusterId } = this.member;
    try {
      await services.checkBeforeServing();
    } catch (error) {
      this.#lifecycle.stopChecks();
      services.stop();
      services.backend.close();
      throw error;
    }
    if (!this.#lifecycle.begin()) {
      // The port closes only a backend that it has served.
      services.backend.close();
      return;
    }
    clientPort.open(services.backend, services.probes);
    const client = this.#config.listenClientUrls;
    void this.member.ballast.keep();
    logger.info({ id: formatId(id), cluster: formatId(clusterId), client }, 'serving');
  }

  #urlUpdater(): LifecycleHost['updateUrls'] {
    const { id, node } = this.member;
    const leaderCalls = new LeaderCalls(this.services.member);
    const timeoutMs = 5 * this.#config.electionTimeoutMs;
    return (peerUrls) =>
      node.isLeader
        ? this.services.ladder.commands.update(id, peerUrls, { raw: null, timeoutMs })
        : leaderCalls.ask(node.leader, ClusterService.methods.memberUpdate, { id, peerUrls: [...peerUrls] }, timeoutMs);
  }

  /** Saves the index first, in full service: the clients of a single member have nowhere else to go. */
  stop(): void {
    if (this.#lifecycle.phase === 'stopping' || this.#lifecycle.phase === 'failed') return;
    const { state } = this.member;
    this.#indexSaved ??= saveIndexBeforeStop(state);
    void this.#indexSaved.then(() => this.#lifecycle.stop({ kind: 'stopped' }));
  }

  /** Ends the mode without a handover. The process continues. */
  close(): void {
    void this.#lifecycle.stop({ kind: 'closed' });
  }

  rejected(why: MemberRejection): void {
    this.#lifecycle.rejected(why);
  }

  isAskedToLeave(): boolean {
    return this.services.isAskedToLeave();
  }

  async #stopServing(): Promise<void> {
    this.services.drain();
    this.services.stop();
    if (this.services.isAskedToLeave()) {
      // Whoever asked may know no other endpoint, and asks again. After that, no client must connect: the process exits.
      await setTimeout(this.#config.electionTimeoutMs / 2);
      if (this.#lifecycle.phase !== 'leaving') return;
      this.#deps.clientPort.drain();
    }
    // Open requests may finish: one of them may be the request for this removal.
    this.services.backend.drain();
    await setTimeout(this.#config.electionTimeoutMs);
    if (this.#lifecycle.phase === 'leaving') this.#deps.clientPort.release();
  }

  async #refuseWiped(): Promise<Error> {
    const { dataDir } = this.#config;
    const { identity } = this.member.log;
    this.#deps.clientPort.release();
    await markWiped(dataDir, identity, this.#deps.environment.disk).catch((error: unknown) =>
      this.#deps.logger.warn({ err: error }, 'could not mark the data directory'),
    );
    return new MemberRejectedError(wipedText(dataDir, identity));
  }

  async #close(end: ModeEnd, closeMember: () => Promise<void>): Promise<void> {
    this.services.drain();
    const lastSteps = end.kind === 'stopped' ? this.services.finish() : null;
    // The background loops need a member that accepts proposals.
    this.services.stop();
    // If the process continues in another mode, its client port stays open.
    const isRemoved = end.kind === 'removed' && end.reason === undefined;
    const exits =
      end.kind === 'stopped' || (isRemoved && (this.#config.onRemoval === 'exit' || this.services.isAskedToLeave()));
    if (exits) this.#deps.clientPort.drain();
    if (lastSteps !== null) await lastSteps;
    await closeMember();
    // The next mode does not wait for the collector.
    const lastSpans = this.#deps.traces?.close();
    if (exits && lastSpans !== undefined) await lastSpans;
  }

  async #abort(error: unknown): Promise<unknown> {
    this.services.failed();
    this.services.stop();
    const explained = await explainDiskFull(error, this.#config.dataDir, this.member.ballast);
    // Let the calls that failed with it be answered first.
    await new Promise((resolve) => setImmediate(resolve));
    void this.#deps.traces?.close();
    return explained;
  }

  async #release(): Promise<void> {
    this.#deps.clientPort.release();
    await this.member.ballast.stop();
  }
}

/** Spares the next start the records that are newer than the saved index. The member still serves meanwhile. */
async function saveIndexBeforeStop(state: ReplicatedState): Promise<void> {
  if (state.mvcc.stats().records > MAX_SAVED_RECORDS) return;
  await Promise.race([state.saveIndex(), setTimeout(MAX_SAVE_MS, undefined, { ref: false })]);
}
