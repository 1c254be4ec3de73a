/**
 * The leader raises the version of the cluster once every member has run the new release for a while. That rules out a
 * downgrade, so it never happens while a member is unreachable: that member may be downgrading.
 */

import { formatDuration } from '@understudy/membership';
import { PROTOCOL_MAX } from '@understudy/transport-ws';
import type { LocalMember } from '../member/local-member.js';
import { nameById } from '../member/member-name.js';
import {
  commonVersion,
  highestVersionOf,
  NEWEST_CLUSTER_VERSION,
  RAISED_SINCE,
  versionsOf,
} from '../records/cluster-version.js';
import type { MemberRecord } from '../records/member-record.js';
import { repeat } from '../runtime/repeat.js';

const CHECK_INTERVAL_MS = 1000;
/** A member that answers for so many checks in a row has had the time to publish that it went back. */
const STEADY_CHECKS = 5;

export class VersionRaiser {
  readonly #member: LocalMember;
  readonly #stopChecks: () => void;
  #steadyChecks = 0;
  #phase: 'idle' | 'raising' | 'stopped' = 'idle';
  /** A member that had started capped the version, so another may be downgrading. */
  #wasHeld: boolean;

  constructor(member: LocalMember) {
    this.#member = member;
    this.#wasHeld = this.#isHeld;
    this.#stopChecks = repeat(member, CHECK_INTERVAL_MS, () => {
      const isHeld = this.#isHeld;
      this.#wasHeld ||= isHeld;
      const isSteady = this.#isPending && !isHeld && this.#unreachable().length === 0;
      this.#steadyChecks = isSteady ? this.#steadyChecks + 1 : 0;
      this.#check();
    });
    member.state.on('members', () => this.#check());
  }

  stop(): void {
    this.#phase = 'stopped';
    this.#stopChecks();
  }

  /** Explains, on the leader, why the cluster has an older version than this release, or a newer one than a member allows. */
  explain(): string[] {
    const { version, members } = this.#member.state;
    if (version >= NEWEST_CLUSTER_VERSION) {
      const late = members.list().find((member) => member.protocol !== null && highestVersionOf(member) < version);
      return late
        ? [`the cluster has version ${version} and cannot be downgraded, although ${this.#describe(late)}`]
        : [];
    }
    const why = this.#waitsFor() || 'it is being raised';
    return [`the cluster has version ${version}, not yet ${NEWEST_CLUSTER_VERSION}: ${why}`];
  }

  #check(): void {
    if (this.#phase !== 'idle' || !this.#isPending || this.#waitsFor() !== '') return;
    this.#phase = 'raising';
    void this.#raise(this.#target).then((isRaised) => {
      if (this.#phase === 'stopped') return;
      this.#phase = 'idle';
      // The last initial member may have started meanwhile.
      if (isRaised) this.#check();
    });
  }

  async #raise(version: number): Promise<boolean> {
    try {
      return (await this.#member.changeTable('raiseVersion', { version })).ok;
    } catch (err) {
      this.#member.logger.debug({ err }, 'could not raise the version of the cluster yet');
      return false;
    }
  }

  /** Empty if nothing is in the way. */
  #waitsFor(): string {
    const { state, config, advice, id } = this.#member;
    const members = state.members.list();
    const [behind] = this.#behind;
    if (behind !== undefined) return this.#describe(behind);
    // This member's record may not show its setting yet.
    if (config.maxClusterVersion < this.#next)
      return `${nameById(state, id)} has ${advice.maxClusterVersion(config.maxClusterVersion)}`;
    const latestMs = Math.max(...members.map((member) => versionsOf(member)?.sinceMs ?? 0));
    // No member has ever run another release.
    if (latestMs === 0 && !this.#wasHeld) return '';
    const leftMs = latestMs + config.clusterVersionDelayMs - Date.now();
    if (leftMs > 0) return `members can be downgraded for another ${formatDuration(Math.ceil(leftMs / 1000) * 1000)}`;
    const [unreachable] = this.#unreachable();
    if (unreachable !== undefined) return `${nameById(state, unreachable)} does not answer or is behind`;
    return this.#steadyChecks < STEADY_CHECKS ? 'all members must answer for some seconds' : '';
  }

  #describe(member: MemberRecord): string {
    const { name, peerUrls, protocol } = member;
    if (protocol === null) return `the member at ${peerUrls.join(', ')} has not started`;
    if (protocol.max < PROTOCOL_MAX) return `${name} runs an earlier release`;
    return `${name} has ${this.#member.advice.maxClusterVersion(highestVersionOf(member))}`;
  }

  /** The lowest version that a raise could reach. */
  get #next(): number {
    return Math.max(this.#member.state.version + 1, RAISED_SINCE);
  }

  get #target(): number {
    const { state, config } = this.#member;
    return Math.min(commonVersion(state.members.list()), config.maxClusterVersion);
  }

  /** The members that keep the cluster at its version. */
  get #behind(): MemberRecord[] {
    return this.#member.state.members.list().filter((member) => highestVersionOf(member) < this.#next);
  }

  get #isHeld(): boolean {
    return (
      this.#member.state.version < NEWEST_CLUSTER_VERSION && this.#behind.some(({ protocol }) => protocol !== null)
    );
  }

  get #isPending(): boolean {
    const { node, state } = this.#member;
    // Before an entry of its own term is applied, a leader may not know that a member was downgraded.
    return node.isLeader && state.applied.term === node.term && state.version < NEWEST_CLUSTER_VERSION;
  }

  /** A member that receives a snapshot cannot publish anything either. One that has never started cannot downgrade. */
  #unreachable(): number[] {
    const { node, config, state, id: own } = this.#member;
    const answers = (answeredMs: number | null): boolean => (answeredMs ?? Infinity) <= config.electionTimeoutMs;
    return node
      .status()
      .peers.filter(({ id }) => id !== own && state.members.get(id)?.protocol !== null)
      .filter((peer) => !(answers(peer.answeredMs) && peer.state === 'replicate'))
      .map(({ id }) => id);
  }
}
