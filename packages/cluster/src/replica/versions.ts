/** What depends on the code that the members run: the version of the app's rules, and the paths of a typed state. */

import type { RaftNode } from '@understudy/raft-node';
import type { StandbyCode } from '../channel/standby-channel.js';
import { nameById } from '../member/member-name.js';
import type { ClusterMember } from '../member/start-member.js';
import { protocolOf } from '../records/cluster-version.js';
import type { MemberRecord, ProtocolRange } from '../records/member-record.js';
import { TRANSACTIONS_SINCE } from '../state/checkpoint.js';
import { encodeDeepClone } from '../state/clone-format.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import {
  allHaveShape,
  allRun,
  codeVersionOf,
  commonVersion,
  lacksCommand,
  reshapedMembers,
} from '../state/deployed-code.js';
import { encodeEntry, RAISE_VERSION, RESHAPE } from '../state/entries.js';
import { olderCodeError } from '../state/older-code.js';
import { encodeRelease } from '../state/release-entries.js';
import type { DefinedState } from '../state/typed/defined-state.js';
import type { Reshape } from '../state/typed/legacy/known-fields.js';
import type { ReplicaConfig } from './options.js';

/** A member whose further fields are not published is not compared while it has them. */
const MAX_PUBLISHED_FIELDS = 100;

export class Versions {
  readonly #node: RaftNode;
  readonly #state: ClusterStateMachine;
  readonly #config: ReplicaConfig;
  #isProposing = false;

  constructor({ node, state }: ClusterMember<ClusterStateMachine, RaftNode>, config: ReplicaConfig) {
    this.#node = node;
    this.#state = state;
    this.#config = config;
  }

  /** What this member publishes about its code. */
  get ownApp(): NonNullable<ProtocolRange['app']> {
    const { version, commands } = this.#config;
    const { typed, appVersion } = this.#state;
    return {
      ...(this.#needsReshape ? { version: appVersion, reshapesTo: version } : { version }),
      ...(commands && { commands }),
      ...(typed && { shape: typed.shape }),
      fields: { unlogged: typed?.legacyFields?.unlogged.slice(0, MAX_PUBLISHED_FIELDS) ?? [], dropped: [] },
    };
  }

  /** Proposes what this member's code requires next, such as a higher version that all members run. Never rejects. */
  async advance(hasJoined: boolean): Promise<void> {
    const { isLeader, term } = this.#node;
    const { appVersion, applied, readable } = this.#state;
    // Before an entry of this term is applied, the state may not show that a member was downgraded.
    if (this.#isProposing || applied.term !== term || readable === null) return;
    const { logger } = this.#config;
    this.#isProposing = true;
    try {
      const entries = this.#dueEntries(hasJoined);
      for (const entry of entries) await this.#node.propose(entry, isLeader ? { leaderTerm: term } : {});
      const { appVersion: version } = this.#state;
      if (version > appVersion) logger.info({ version }, 'all members run a new version, which is in force now');
    } catch (err) {
      logger.debug({ err }, 'could not propose the release of this code yet');
    }
    this.#isProposing = false;
  }

  /** Calls wait for an entry that is about to come, since this code expects its effect. */
  whyChanging(): string | null {
    const { appVersion, members, whyTooNew } = this.#state;
    if (whyTooNew !== null) return whyTooNew;
    if (this.#config.version <= appVersion)
      return this.#areFieldsDue ? 'the fields of the state are being changed' : null;
    const next = this.#nextVersion;
    if (next <= appVersion) return null;
    const proposers = members.list().filter((member) => codeVersionOf(member) === next);
    return `the version is being raised${next < this.#config.version ? `: ${this.#describe(proposers)}` : ''}`;
  }

  /** Otherwise a new or restored cluster would apply its first commands with a version that none of its members has. */
  whyCommandsWait(): string | null {
    const { appVersion, members, confState, app } = this.#state;
    const changing = this.whyChanging();
    if (changing !== null || this.#config.version <= appVersion) return changing;
    const behind = members.list().filter((member) => codeVersionOf(member) <= appVersion);
    const isNew =
      (appVersion === 0 || app.origin !== null || this.#needsReshape) &&
      behind.length > 0 &&
      behind.every(({ id, protocol }) => protocol === null && confState.voters.includes(id));
    return isNew ? `a new cluster gets its version when all initial members run: ${this.#describe(behind)}` : null;
  }

  /** Whether a machine with this code would fail as a member. */
  isOutdated({ appVersion: version = 0, commands }: StandbyCode): boolean {
    return olderCodeError({ version, commands }, this.#state.app.requiredCode) !== null;
  }

  /** The members for whose upgrade this command waits. Older code stops by itself. */
  membersWithout(name: string): MemberRecord[] {
    const { members, app, appVersion } = this.#state;
    const stops = (member: MemberRecord): boolean => app.usedCommands.has(name) && codeVersionOf(member) <= appVersion;
    return members.list().filter((member) => lacksCommand(member, name) && !stops(member));
  }

  explain(): string[] {
    const { appVersion, standbys } = this.#state;
    const members = this.#state.members.list();
    const newest = Math.max(...members.map(codeVersionOf));
    const behind = members.filter((member) => codeVersionOf(member) < newest);
    const isHeld = newest > appVersion && behind.length > 0;
    const commands = new Set(members.flatMap(({ protocol }) => protocol?.app?.commands ?? []));
    return [
      ...(isHeld ? [`version ${appVersion} is in force, not yet ${newest}: ${this.#describe(behind)}`] : []),
      ...[...commands].flatMap((command) => {
        const names = this.membersWithout(command).map(({ name }) => name);
        return names.length === 0
          ? []
          : `the command ${command} is refused, since it is not deployed on ${names.join(', ')}`;
      }),
      ...standbys
        .list()
        .flatMap(({ name, standbyOnly, protocol }) =>
          standbyOnly || protocol.max < protocolOf(this.#state.version)
            ? `standby ${name} runs older code, and replaces no voter until it is upgraded`
            : [],
        ),
    ];
  }

  /** This code's version needs a `RESHAPE` entry, for `migrate` or a nested field. */
  get #needsReshape(): boolean {
    const { typed, app, appVersion } = this.#state;
    const { version } = this.#config;
    if (!typed?.legacyFields || version <= appVersion) return false;
    return typed.legacyFields.awaited.length > 0 || (typed.hasMigrate && version > app.shapeVersion);
  }

  /** This member's own record may still be that of its former code. */
  get #nextVersion(): number {
    const { members, confState, typed, app } = this.#state;
    const all = members.list();
    const isReshape = typed !== null && all.some(({ protocol }) => protocol?.app?.reshapesTo !== undefined);
    const isMigration = isReshape || app.paths !== null;
    const versions = isMigration ? reshapedMembers(all, confState.voters).map(codeVersionOf) : [commonVersion(all)];
    return Math.min(this.#config.version, ...versions);
  }

  get #areFieldsDue(): boolean {
    const { typed, appVersion } = this.#state;
    if (!typed?.legacyFields || this.#config.version > appVersion) return false;
    return typed.legacyFields.hasAdditions || this.#removals(typed, appVersion).length > 0;
  }

  #dueEntries(hasJoined: boolean): Uint8Array[] {
    const { typed, appVersion, app, members } = this.#state;
    if (typed !== null && app.paths !== null) return this.#migrationEntries(typed);
    const version = this.#node.isLeader ? this.#nextVersion : appVersion;
    if (version > appVersion) {
      const isReshape = typed?.legacyFields?.hasAdditions || version > commonVersion(members.list());
      return [
        typed && isReshape ? this.#reshapeEntry(typed, version) : encodeEntry(RAISE_VERSION, Buffer.from(`${version}`)),
      ];
    }
    if (typed === null || !hasJoined) return [];
    return this.#areFieldsDue ? [this.#reshapeEntry(typed, appVersion)] : this.#adoptionEntries(typed);
  }

  /** A deploy that began under the rules of 0.2.0 also ends under them, so the paths wait until all members run one code. */
  #adoptionEntries(typed: DefinedState): Uint8Array[] {
    const { app, members, isOutvoted } = this.#state;
    const code = { version: this.#config.version, shape: typed.shape };
    const mayPropose = this.#node.isLeader && !isOutvoted && this.#state.version >= TRANSACTIONS_SINCE;
    if (!mayPropose || code.version > app.shapeVersion) return [];
    const initial = app.origin === 'initial' ? typed.data : undefined;
    if (initial === undefined && !allRun(members.list(), code)) return [];
    return encodeRelease({ kind: 'adoption', ...code, paths: typed.paths, initial });
  }

  /** Only code of that very version knows its paths. So a follower proposes it if the leader's version is higher. */
  #migrationEntries(typed: DefinedState): Uint8Array[] {
    const { version } = this.#config;
    const { appVersion, members } = this.#state;
    if (version <= appVersion || this.#nextVersion < version) return [];
    const leader = members.get(this.#node.leader);
    if (!this.#node.isLeader && (leader === undefined || codeVersionOf(leader) <= version)) return [];
    return encodeRelease({ kind: 'migration', version, paths: typed.paths, time: Date.now() });
  }

  /**
   * The migration to this code's version may still need a field. If an app has `migrate`, its release may only have
   * forgotten to raise the version, and will need the old fields.
   */
  #removals({ legacyFields, hasMigrate, shape }: DefinedState, version: number): Reshape['removed'] {
    const { members, appVersion } = this.#state;
    const removals = legacyFields?.removals(version > appVersion ? 'all' : hasMigrate ? 'recent' : 'unused') ?? [];
    return removals.length > 0 && version === this.#config.version && allHaveShape(members.list(), shape)
      ? removals
      : [];
  }

  #reshapeEntry(typed: DefinedState, version: number): Uint8Array {
    const { shape, legacyFields } = typed;
    const removed = this.#removals(typed, version);
    const added = legacyFields?.additions() ?? [];
    const request: Reshape = { after: this.#state.applied.index, shape, version, added, removed };
    return encodeEntry(RESHAPE, encodeDeepClone(request));
  }

  #describe(members: readonly MemberRecord[]): string {
    const describe = (member: MemberRecord): string =>
      member.protocol === null
        ? `the member at ${member.peerUrls[0]} has not joined yet`
        : `${nameById(this.#state, member.id)} runs version ${codeVersionOf(member)}`;
    return members.map(describe).join(', ');
  }
}
