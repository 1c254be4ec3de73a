/** What depends on the code that the members run: the version of the app's rules, and the fields of a typed state. */

import type { RaftNode } from '@understudy/raft-node';
import type { StandbyCode } from '../channel/standby-channel.js';
import { nameById } from '../member/member-name.js';
import type { ClusterMember } from '../member/start-member.js';
import { protocolOf } from '../records/cluster-version.js';
import type { MemberRecord, ProtocolRange } from '../records/member-record.js';
import { encodeClone } from '../state/clone-format.js';
import type { ClusterStateMachine } from '../state/cluster-state-machine.js';
import { allHaveShape, codeVersionOf, commonVersion, lacksCommand, reshapedMembers } from '../state/deployed-code.js';
import { encodeEntry, RAISE_VERSION, RESHAPE } from '../state/entries.js';
import { olderCodeError } from '../state/older-code.js';
import type { DefinedState, Reshape } from '../state/typed/defined-state.js';
import { describePaths } from '../state/typed/shape.js';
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
      fields: {
        unlogged: typed?.unloggedFields.slice(0, MAX_PUBLISHED_FIELDS) ?? [],
        dropped: typed?.fields.dropped.slice(0, MAX_PUBLISHED_FIELDS) ?? [],
      },
      ...(typed?.lacking.length && { lacks: describePaths(typed.lacking) }),
    };
  }

  /**
   * The leader raises the version if all members run a higher one. Any member that `hasJoined` proposes the fields of its
   * code, once its version is in force. Never rejects.
   */
  async advance(hasJoined: boolean): Promise<void> {
    const { isLeader, term } = this.#node;
    const { appVersion, applied, readable } = this.#state;
    // Before an entry of this term is applied, the state may not show that a member was downgraded.
    if (this.#isProposing || applied.term !== term || readable === null) return;
    const version = isLeader ? this.#nextVersion : appVersion;
    const isRaise = version > appVersion;
    const entry = isRaise ? this.#raiseEntry(version) : hasJoined && this.#fieldsEntry();
    if (!entry) return;
    const { logger } = this.#config;
    this.#isProposing = true;
    try {
      await this.#node.propose(entry, isRaise ? { leaderTerm: term } : {});
      if (isRaise && this.#state.appVersion === version)
        logger.info({ version }, 'all members run a new version, which is in force now');
    } catch (err) {
      logger.debug({ err }, 'could not change the version or the fields yet');
    }
    this.#isProposing = false;
  }

  /** To be called regularly. Logs the fields that were added or removed, and notes the end of a deploy. */
  followFields(): void {
    const { typed, members } = this.#state;
    if (typed === null) return;
    for (const { kind, path } of typed.fields.takeChanges()) {
      const field = describePaths([path]);
      const reason = kind === 'added' ? 'initial has it' : 'initial no longer has it';
      this.#config.logger.info({ code: `field-${kind}`, field }, `${field} was ${kind}, since ${reason}`);
    }
    if (allHaveShape(members.list(), typed.shape)) typed.fields.onDeployed();
  }

  /** Calls wait for an entry that is about to come, since this code expects its effect. */
  whyChanging(): string | null {
    const { appVersion } = this.#state;
    if (this.#config.version <= appVersion)
      return this.#areFieldsDue ? 'the fields of the state are being changed' : null;
    return this.#nextVersion > appVersion ? 'the version is being raised' : null;
  }

  /** Otherwise a new or restored cluster would apply its first commands with a version that none of its members has. */
  whyCommandsWait(): string | null {
    const { appVersion, members, confState } = this.#state;
    const changing = this.whyChanging();
    if (changing !== null || this.#config.version <= appVersion) return changing;
    const behind = members.list().filter((member) => codeVersionOf(member) <= appVersion);
    const isNew =
      (appVersion === 0 || this.#needsReshape) &&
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

  /** Null unless this code has nested fields that the state lacks. */
  whyFieldsAreMissing(): string | null {
    const awaited = this.#state.typed?.fields.awaited ?? [];
    if (awaited.length === 0 || this.whyChanging() !== null) return null;
    return `${describePaths(awaited)} will be added when all members run version ${this.#config.version}`;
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

  /** This code's version needs `migrate` or a nested field. */
  get #needsReshape(): boolean {
    const { typed, app, appVersion } = this.#state;
    const { version } = this.#config;
    if (typed === null || version <= appVersion) return false;
    return typed.fields.awaited.length > 0 || (typed.hasMigrate && version > app.shapeVersion);
  }

  /** This member's own record may still be that of its former code. */
  get #nextVersion(): number {
    const { members, confState, typed } = this.#state;
    const all = members.list();
    const isReshape = typed !== null && all.some(({ protocol }) => protocol?.app?.reshapesTo !== undefined);
    const versions = isReshape ? reshapedMembers(all, confState.voters).map(codeVersionOf) : [commonVersion(all)];
    return Math.min(this.#config.version, ...versions);
  }

  get #areFieldsDue(): boolean {
    const { typed, appVersion } = this.#state;
    if (typed === null || this.#config.version > appVersion) return false;
    return typed.fields.hasAdditions || this.#removals(typed, appVersion).length > 0;
  }

  /** The migration to this code's version may still need a field. */
  #removals(typed: DefinedState, version: number): Reshape['removed'] {
    const { members, appVersion } = this.#state;
    const mayRemove =
      typed.fields.surplus.length > 0 && version === this.#config.version && allHaveShape(members.list(), typed.shape);
    return mayRemove ? typed.removals(version > appVersion) : [];
  }

  #raiseEntry(version: number): Uint8Array {
    const { typed } = this.#state;
    if (typed !== null && (typed.fields.hasAdditions || version > commonVersion(this.#state.members.list())))
      return this.#reshapeEntry(typed, version);
    return encodeEntry(RAISE_VERSION, Buffer.from(String(version)));
  }

  #fieldsEntry(): Uint8Array | null {
    const { typed, appVersion } = this.#state;
    return typed !== null && this.#areFieldsDue ? this.#reshapeEntry(typed, appVersion) : null;
  }

  #reshapeEntry(typed: DefinedState, version: number): Uint8Array {
    const { shape, fields } = typed;
    const removed = this.#removals(typed, version);
    const request: Reshape = { after: this.#state.applied.index, shape, version, added: fields.additions(), removed };
    return encodeEntry(RESHAPE, encodeClone(request));
  }

  #describe(members: readonly MemberRecord[]): string {
    const describe = (member: MemberRecord): string =>
      member.protocol === null
        ? `the member at ${member.peerUrls[0]} has not joined yet`
        : `${nameById(this.#state, member.id)} runs version ${codeVersionOf(member)}`;
    return members.map(describe).join(', ');
  }
}
