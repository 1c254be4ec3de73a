/** The server as a member: what its client port and its services do in each phase of `MemberMode`. */

import { setTimeout } from 'node:timers/promises';
import { RefusedChange } from '@understudy/cluster/internal/ladder';
import {
  type LeaveAnswer,
  MemberMode,
  MemberRejectedError,
  type MemberStart,
  type ModeEnd,
} from '@understudy/cluster/internal/machine';
import { formatId } from '@understudy/cluster/internal/tables';
import { explainDiskFull } from '@understudy/data-dir';
import { ClusterService, etcdErrorName, RpcError, StatusCode } from '@understudy/protocol';
import type { ReplicatedState } from '@understudy/state-machine';
import { markWiped, wipedText } from '../bootstrap/wiped-mark.js';
import type { Config } from '../config/config.js';
import { LeaderCalls } from '../dispatch/leader-calls.js';
import type { Inspector } from '../ladder/inspection/inspector.js';
import { automationDeps } from '../ladder/install.js';
import { idleRepair } from '../member/findings.js';
import type { OpenMember } from '../member/open/open-member.js';
import { type MemberDeps, newMember, type OpenServices, openServices } from './open-services.js';

/** A stop waits only so long for the index, and begins no save that would take longer. */
const MAX_SAVE_MS = 2000;
const MAX_SAVED_RECORDS = 1_000_000;

export class PeerMode extends MemberMode<OpenMember, Inspector> {
  readonly services: OpenServices;
  readonly probes: OpenServices['probes'];
  /** See `HealthSource`. */
  readonly whyNotServing: () => Promise<string | null>;
  readonly #deps: MemberDeps;
  readonly #config: Config;
  readonly #leaderCalls: LeaderCalls;
  #indexSaved: Promise<void> | undefined;
  #hasServed = false;
  /** The process ends with this mode. */
  #exits = false;

  constructor(deps: MemberDeps, config: Config, start: MemberStart<OpenMember>) {
    const { member: opened, tasks } = start;
    const repair = idleRepair();
    const member = newMember({ ...deps, ...start, repair }, config);
    const parts = { ...deps, opened, member, tasks, repair, leaderCalls: new LeaderCalls(member) };
    const storage = {
      isFull: member.diskFull,
      state: { isWriting: () => opened.node.isFlushing, progress: () => opened.disk.stateFlushes },
      onWritable: (writable: boolean) => {
        opened.disk.writable = writable;
      },
    };
    super(start, { ...automationDeps(parts), local: member, firstVersion: 1, storage, replicaSet: deps.replicaSet });
    this.#deps = deps;
    this.#config = config;
    this.#leaderCalls = parts.leaderCalls;
    const reopen = (whileClosed: () => Promise<void>): void => void this.end({ kind: 'damaged' }, whileClosed);
    const services = openServices({ ...parts, reopen }, this);
    this.services = services;
    this.probes = services.probes;
    this.whyNotServing = services.whyNotServing;
  }

  /** Saves the index first, in full service: the clients of a single member have nowhere else to go. */
  override stop(): void {
    if (this.isEnding) return;
    this.#indexSaved ??= saveIndexBeforeStop(this.member.state);
    void this.#indexSaved.then(() => super.stop());
  }

  async askToLeave(withinMs: number, timeoutMs: number): Promise<LeaveAnswer | null> {
    try {
      const request = { id: this.memberId, timeoutMs: withinMs, stops: true };
      const { left, waitsFor } = await this.services.leave(request, { raw: null, timeoutMs });
      return left ? null : { text: waitsFor, isFinal: false };
    } catch (error) {
      if (!(error instanceof RpcError)) return { text: String(error), isFinal: false };
      return {
        text: error.cause instanceof RefusedChange ? error.cause.message : error.text,
        isFinal: isRefusal(error),
      };
    }
  }

  protected askToUpdateUrls(urls: readonly string[], timeoutMs: number): Promise<unknown> {
    const { id, node } = this.member;
    return this.#leaderCalls.ask(
      node.leader,
      ClusterService.methods.memberUpdate,
      { id, peerUrls: [...urls] },
      timeoutMs,
    );
  }

  protected override onServing(): void {
    const { logger, clientPort } = this.#deps;
    const { id, clusterId, ballast } = this.member;
    this.#hasServed = true;
    clientPort.open(this.services.backend, this.probes);
    void ballast.keep();
    logger.info({ id: formatId(id), cluster: formatId(clusterId), client: this.#config.listenClientUrls }, 'serving');
  }

  protected override async onLeaving(): Promise<void> {
    this.services.drain();
    if (this.isAskedToLeave()) {
      // Whoever asked may know no other endpoint, and asks again. After that, no client must connect: the process exits.
      await setTimeout(this.#config.electionTimeoutMs / 2);
      if (this.phase !== 'leaving') return;
      this.#deps.clientPort.drain();
    }
    // Open requests may finish: one of them may be the request for this removal.
    this.services.backend.drain();
    await setTimeout(this.#config.electionTimeoutMs);
    if (this.phase === 'leaving') this.#deps.clientPort.release();
  }

  protected override onStopping(end: ModeEnd): void {
    const isRemoved = end.kind === 'removed';
    this.#exits = end.kind === 'stopped' || (isRemoved && (this.#config.onRemoval === 'exit' || this.isAskedToLeave()));
    this.services.drain();
    // If the process continues in another mode, its client port stays open.
    if (this.#exits) this.#deps.clientPort.drain();
  }

  protected override async onFailed(error: unknown): Promise<unknown> {
    this.services.failed();
    const explained = await explainDiskFull(error, this.#config.dataDir, this.member.ballast);
    // Let the calls that failed with it be answered first.
    await new Promise((resolve) => setImmediate(resolve));
    return explained;
  }

  protected override async onReleased(): Promise<void> {
    // The port closes only a backend that it has served.
    if (!this.#hasServed) this.services.backend.close();
    await this.member.ballast.stop();
    // The next mode does not wait for the collector.
    const lastSpans = this.#deps.traces?.close();
    if (this.#exits) await lastSpans;
  }

  /** With `--join`, the machine can find its cluster as a standby. */
  protected override refuseWiped(): Promise<Error> | null {
    const { dataDir, join } = this.#config;
    if (join.length > 0) return null;
    const { clientPort, environment, logger } = this.#deps;
    const { identity } = this.member.log;
    clientPort.release();
    return markWiped(dataDir, identity, environment.disk)
      .catch((error: unknown) => logger.warn({ err: error }, 'could not mark the data directory'))
      .then(() => new MemberRejectedError(wipedText(dataDir, identity)));
  }
}

/** The member is the last machine, or the cluster version is too low. */
function isRefusal({ text, code }: RpcError): boolean {
  const name = etcdErrorName(text);
  return code === StatusCode.FAILED_PRECONDITION && (name === undefined || name === 'notCapable');
}

/** Spares the next start the records that are newer than the saved index. The member still serves meanwhile. */
async function saveIndexBeforeStop(state: ReplicatedState): Promise<void> {
  if (state.mvcc.stats().records > MAX_SAVED_RECORDS) return;
  await Promise.race([state.saveIndex(), setTimeout(MAX_SAVE_MS, undefined, { ref: false })]);
}
