/**
 * What depends on the code that the members run: the version of the app's rules, which the leader raises, and cluster
 * version 6, which that and commands with ids need.
 */

import type { RaftNode } from '@understudy/raft-node';
import { nameById } from '../member/member-name.js';
import type { ClusterMember } from '../member/start-member.js';
import type { MemberRecord, ProtocolRange } from '../records/member-record.js';
import { ClusterError } from '../runtime/errors.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import { isDefinition } from '../state/define-state.js';
import { encodeEntry, RAISE_VERSION } from '../state/entries.js';
import type { ReplicaConfig } from './options.js';

/** What a member publishes about its code. */
export function ownApp({ version, state }: ReplicaConfig): NonNullable<ProtocolRange['app']> {
  return isDefinition(state) ? { version, commands: Object.keys(state.commands).sort() } : { version };
}

export class Versions {
  readonly #node: RaftNode;
  readonly #state: ClusterStateMachine;
  readonly #config: ReplicaConfig;
  #isRaising = false;

  constructor({ node, state }: ClusterMember<ClusterStateMachine, RaftNode>, config: ReplicaConfig) {
    this.#node = node;
    this.#state = state;
    this.#config = config;
  }

  /** On the leader, raises the app's version if all members run a higher one. Never rejects. */
  async raise(): Promise<void> {
    const { isLeader, term: leaderTerm } = this.#node;
    const { commonAppVersion: version, appVersion, applied } = this.#state;
    // Before an entry of its own term is applied, a leader may not know that a member was downgraded.
    if (!isLeader || this.#isRaising || applied.term !== leaderTerm || version <= appVersion) return;
    const { logger } = this.#config;
    this.#isRaising = true;
    try {
      await this.#node.propose(encodeEntry(RAISE_VERSION, Buffer.from(String(version))), { leaderTerm });
      if (this.#state.appVersion === version)
        logger.info({ version }, 'all members run a new version, which is in force now');
    } catch (err) {
      logger.debug({ err }, 'could not raise the version yet');
    }
    this.#isRaising = false;
  }

  /** Commands wait while the version is about to rise. Otherwise a new cluster would apply its first ones with version 0. */
  whyRising(): string | null {
    const { appVersion, members, confState } = this.#state;
    if (this.#config.version <= appVersion) return null;
    const behind = members.list().filter((member) => versionOf(member) <= appVersion);
    if (behind.length === 0) return 'the version is being raised';
    const isNew =
      appVersion === 0 && behind.every(({ id, protocol }) => protocol === null && confState.voters.includes(id));
    return isNew ? `a new cluster gets its version when all initial members run: ${this.#describe(behind)}` : null;
  }

  /** Throws unless every member can apply a command with an id. */
  checkIds(): void {
    const lacking = this.#state.members.list().filter(({ protocol }) => protocol?.app === undefined);
    if (lacking.length === 0 || this.#state.hasVersion6) return;
    const code = lacking.every(({ protocol }) => protocol === null) ? 'unavailable' : 'refused';
    throw new ClusterError(code, this.#describe(lacking));
  }

  /** Whether a machine with this code would fail as a member. An earlier release has no version. */
  isOutdated(appVersion: number | undefined): boolean {
    return appVersion === undefined ? this.#state.hasVersion6 : appVersion < this.#state.appVersion;
  }

  explain(): string[] {
    const { appVersion, members, standbys } = this.#state;
    const newest = Math.max(...members.list().map(versionOf));
    const behind = members.list().filter((member) => versionOf(member) < newest);
    const isHeld = newest > appVersion && behind.length > 0;
    return [
      ...(isHeld ? [`version ${appVersion} is in force, not yet ${newest}: ${this.#describe(behind)}`] : []),
      ...standbys
        .list()
        .flatMap(({ name, standbyOnly }) =>
          standbyOnly ? `standby ${name} runs older code, and replaces no voter until it is upgraded` : [],
        ),
    ];
  }

  #describe(members: readonly MemberRecord[]): string {
    const describe = ({ id, peerUrls, protocol }: MemberRecord): string => {
      if (protocol === null) return `the member at ${peerUrls[0]} has not joined yet`;
      const code = protocol.app ? `version ${protocol.app.version}` : 'an earlier release of @understudy/cluster';
      return `${nameById(this.#state, id)} runs ${code}`;
    };
    return members.map(describe).join(', ');
  }
}

function versionOf({ protocol }: MemberRecord): number {
  return protocol?.app?.version ?? 0;
}
