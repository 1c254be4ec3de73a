/**
 * The leader raises the version of the cluster once every member has run the new release for a while. That rules out a
 * downgrade, so it never happens while a member is unreachable: that member may be downgrading.
 */

import { repeat } from '@understudy/cluster/internal/machine';
import { formatDuration } from '@understudy/membership';
import { commands, commonVersion, NEWEST_CLUSTER_VERSION, versionsOf } from '@understudy/state-machine';
import { PROTOCOL_MAX } from '@understudy/transport-ws';
import type { Member } from '../member/member.js';

const CHECK_INTERVAL_MS = 1000;
/** A member that answers for so many checks in a row has had the time to publish that it went back. */
const STEADY_CHECKS = 5;

export class VersionRaiser {
  readonly #member: Member;
  readonly stop: () => void;
  #steadyChecks = 0;
  #raising = false;
  /** A member capped the version, so another may be downgrading. */
  #wasHeld: boolean;

  constructor(member: Member) {
    this.#member = member;
    this.#wasHeld = this.#isHeld;
    this.stop = repeat(member, CHECK_INTERVAL_MS, () => {
      const isHeld = this.#isHeld;
      this.#wasHeld ||= isHeld;
      if (!this.#isPending) return;
      this.#steadyChecks = !isHeld && this.#unreachable().length === 0 ? this.#steadyChecks + 1 : 0;
      this.check();
    });
  }

  /** To be called when a member has published itself. */
  check(): void {
    if (this.#raising || !this.#isPending || this.#waitsFor() !== '') return;
    const { logger } = this.#member;
    this.#raising = true;
    this.#member
      .propose(commands.raiseVersion, { version: this.#target })
      .catch((error: unknown) => logger.debug({ err: error }, 'could not raise the version of the cluster yet'))
      .finally(() => {
        this.#raising = false;
      });
  }

  /** Explains, on the leader, why the cluster has an older version than this release. */
  explain(): string[] {
    const { version } = this.#member.state;
    if (version >= NEWEST_CLUSTER_VERSION) return [];
    const why = this.#waitsFor() || 'it is being raised';
    return [`the cluster has version ${version}, not yet ${NEWEST_CLUSTER_VERSION}: ${why}`];
  }

  /** Empty if nothing is in the way. */
  #waitsFor(): string {
    const { state, config } = this.#member;
    let latestMs = 0;
    for (const record of state.members.list()) {
      const versions = versionsOf(record);
      if (versions === null) return `the member at ${record.peerUrls.join(', ')} has not started`;
      if (versions.max < Math.max(state.version + 1, commands.raiseVersion.since ?? 0)) {
        const isEarlier = (record.protocol?.max ?? 0) < PROTOCOL_MAX;
        return `${record.name} ${isEarlier ? 'runs an earlier release' : `has --max-cluster-version=${versions.max}`}`;
      }
      latestMs = Math.max(latestMs, versions.sinceMs);
    }
    // No member has ever run another release.
    if (latestMs === 0 && !this.#wasHeld) return '';
    const leftMs = latestMs + config.clusterVersionDelayMs - Date.now();
    if (leftMs > 0) return `members can be downgraded for another ${formatDuration(Math.ceil(leftMs / 1000) * 1000)}`;
    const [unreachable] = this.#unreachable();
    if (unreachable !== undefined) return `${state.members.get(unreachable)?.name} does not answer or is behind`;
    return this.#steadyChecks < STEADY_CHECKS ? 'all members must answer for some seconds' : '';
  }

  get #target(): number {
    return Math.min(commonVersion(this.#member.state.members.list()), NEWEST_CLUSTER_VERSION);
  }

  get #isHeld(): boolean {
    const { version } = this.#member.state;
    return version < NEWEST_CLUSTER_VERSION && this.#target === version;
  }

  get #isPending(): boolean {
    const { node, state } = this.#member;
    // Before an entry of its own term is applied, a leader may not know that a member was downgraded.
    if (node.isLeader && state.applied.term === node.term) return state.version < NEWEST_CLUSTER_VERSION;
    this.#steadyChecks = 0;
    return false;
  }

  /** A member that receives a snapshot cannot publish anything either. */
  #unreachable(): number[] {
    const { node, config, id: own } = this.#member;
    const answers = (answeredMs: number | null): boolean => (answeredMs ?? Infinity) <= config.electionTimeoutMs;
    const { peers } = node.status();
    return peers
      .filter(({ id, answeredMs, state }) => id !== own && !(answers(answeredMs) && state === 'replicate'))
      .map(({ id }) => id);
  }
}
