/**
 * The identity check of a member's start. Most starts ask nobody, since handshakes keep copies out. Two kinds do: that
 * of a directory at a new address, and that of an only voter, which needs no handshake to lead.
 */

import { join } from 'node:path';
import type { Disk, StoreError } from '@understudy/store';
import { readLogIdentity, type WalLevel } from '@understudy/wal-level';
import type { MemberPlan } from '../../bootstrap/decision.js';
import { dataDirectoryOf } from '../../directory/data-directory.js';
import { type KnownMembers, knownMembers, readKnownMembers } from '../../directory/known-members.js';
import { actionFor } from '../../identity/actions.js';
import { readAddresses } from '../../identity/address-file.js';
import { relationTo } from '../../identity/compare.js';
import { type OwnIdentity, shareAddress } from '../../identity/identity.js';
import { copyRefusal, moveRefusal } from '../../peers/identity-messages.js';
import type { MemberState } from '../../tables/member-state.js';
import type { Dials, IdentityOptions, LocalMachine } from '../local-machine.js';
import { OwnAddress } from './own-address.js';
import { historyOf, isOnlyVoterIn, ownIdentity, votesAlone } from './own-identity.js';
import { compareAll, type Finding, factsOf, invites, type Sighting, surveyMachines } from './sightings.js';

/** Any standby points to the members, so a few are enough. */
const MAX_STANDBYS = 3;

export interface StartCheckDeps {
  readonly disk: Disk;
  readonly dials: Dials;
  readonly address: OwnAddress;
}

export class StartCheck {
  readonly #deps: StartCheckDeps;
  readonly #options: IdentityOptions;
  /** Null until the other machines have been asked. */
  #findings: readonly Finding[] | null = null;

  private constructor(deps: StartCheckDeps, options: IdentityOptions) {
    this.#deps = deps;
    this.#options = options;
  }

  /** Throws DirectoryError before any file is opened, so that a refused copy stays as it is, with its boot count. */
  static async begin({ disk, dials, options }: Pick<LocalMachine, 'disk' | 'dials' | 'options'>): Promise<StartCheck> {
    const address = new OwnAddress(disk, options, await readAddresses(options.dataDir, disk));
    const check = new StartCheck({ disk, dials: dials(), address }, options);
    await check.#beforeOpen();
    return check;
  }

  get address(): OwnAddress {
    return this.#deps.address;
  }

  async #beforeOpen(): Promise<void> {
    const { disk, address } = this.#deps;
    const { member, wal } = dataDirectoryOf(this.#options.dataDir);
    // Opening the log explains files that cannot be read.
    const identity = await readLogIdentity({ directory: wal, disk }).catch(() => null);
    const known = identity && (await readKnownMembers(member, disk));
    if (identity === null || known === null) return;
    address.listedAs(ownUrlsIn(known));
    // A directory that a running member uses is no copy, and opening the log says who has it.
    if (address.lastUrls.length === 0 || (await isLocked(wal, disk))) return;
    await this.#check(ownIdentity(identity, known.founders), known, []);
  }

  /**
   * To be called before the member can vote. Resolves with the cluster to stand by for, if any. Throws DirectoryError.
   */
  async beforeStart(log: WalLevel, state: MemberState, plan: MemberPlan): Promise<Finding | undefined> {
    const { address } = this.#deps;
    const known = knownMembers(plan.memberId, state.members.list(), state.confState);
    const own = ownIdentity(log.identity, plan.founders);
    if (plan.kind === 'restart') address.listedAs(ownUrlsIn(known));
    else address.forget();
    // A state that is behind its log would take the voters that this member has added for those of another history.
    const isOnlyVoter = log.recovering === null && (await votesAlone(log, state));
    if (isOnlyVoter) {
      const origin = { peerUrls: address.originUrls, lastIndex: log.lastIndex() };
      await this.#check({ ...own, history: historyOf(state, state.applied.index, origin) }, known, standbyUrls(state));
    } else if (this.#findings === null && address.lastUrls.length > 0) await this.#check(own, known, []);
    const original = this.#findings?.find(({ action }) => action === 'stand-by');
    const isInvited = this.#namesMember(known) || this.#findings?.some(({ action }) => action === 'connect');
    if (original === undefined && (isOnlyVoter || isInvited || !address.isNew)) await address.admit();
    return original;
  }

  async #check(own: OwnIdentity, known: KnownMembers, moreUrls: readonly string[]): Promise<void> {
    const { dials, address } = this.#deps;
    const urls = [...address.lastUrls, ...known.members.flatMap(({ peerUrls }) => peerUrls), ...moreUrls];
    const { sightings, ownUrls } = await surveyMachines(dials, this.#options, own, urls);
    address.answersAt(ownUrls);
    const situation = this.#situation(own, known, sightings);
    const { dataDir, namedUrls, advice } = this.#options;
    const logUnread = isOnlyVoterIn(known) && own.history === null;
    const canWait = !isOnlyVoterIn(known) && namedUrls.length > 0;
    this.#findings = compareAll(own, sightings).map((one) => ({
      ...one,
      action: actionFor(one.relation, situation, { ...factsOf(one, this.#options), logUnread, canWait }),
    }));
    if (this.#findings.some(({ action }) => action === 'stand-by' || action === 'defer')) return;

    const directory = { dataDir, advice, clusterId: own.clusterId, wasRecovered: own.formerClusterId !== null };
    const refused = this.#findings.filter(({ action }) => action === 'refuse');
    const copy = refused.find(({ relation }) => relation !== 'same');
    if (copy !== undefined) throw copyRefusal(directory, copy);
    if (refused[0] !== undefined) throw moveRefusal(directory, own.id, address.move, refused[0].url);
  }

  #situation(
    own: OwnIdentity,
    known: KnownMembers,
    sightings: readonly Sighting[],
  ): 'restarting' | 'invited' | 'uninvited' {
    if (!this.#deps.address.isNew) return 'restarting';
    const ours = sightings.filter(({ report }) => relationTo(own, report) === 'same');
    return this.#namesMember(known) || ours.some((one) => invites(own, one, this.#options)) ? 'invited' : 'uninvited';
  }

  /** The configuration names the cluster even if that member is down. */
  #namesMember({ self, members }: KnownMembers): boolean {
    return members.some(({ id, peerUrls }) => id !== self && shareAddress(peerUrls, this.#options.namedUrls));
  }
}

export function standbyUrls({ standbys }: Pick<MemberState, 'standbys'>): string[] {
  const trusted = standbys.list().filter(({ untrusted }) => untrusted !== true);
  return trusted.slice(0, MAX_STANDBYS).flatMap(({ peerUrls }) => peerUrls);
}

async function isLocked(wal: string, disk: Disk): Promise<boolean> {
  try {
    const release = await disk.lockStore(join(wal, 'log'));
    await release();
    return false;
  } catch (error) {
    return (error as StoreError).code === 'locked';
  }
}

function ownUrlsIn({ self, members }: KnownMembers): readonly string[] {
  return members.find(({ id }) => id === self)?.peerUrls ?? [];
}
