/**
 * The identity check of a running member. It asks the other machines while it has no leader, misses a member, has
 * moved, or is the only voter. It connects to members that have moved, and reports forks and other clusters.
 */

import { contactsIn } from '../../bootstrap/existing-cluster.js';
import { actionFor } from '../../identity/actions.js';
import { type OwnIdentity, shareAddress } from '../../identity/identity.js';
import type { Check } from '../../identity/survey-loop.js';
import { destinationsOf } from '../../net/addresses.js';
import { hostOf } from '../../net/urls.js';
import { explainStandBy } from '../../peers/identity-messages.js';
import type { PeerEndpoint } from '../../peers/peer-endpoint.js';
import { parseId } from '../../records/member-id.js';
import type { ClusterReport } from '../../records/member-view.js';
import type { Dials, IdentityOptions } from '../local-machine.js';
import { AddressPublisher, type AddressPublisherDeps } from './address-publisher.js';
import { ConflictReports, type ConflictReportsDeps } from './conflict-reports.js';
import { hasOnlyFirstEntries, historyOf, isOnlyVoter, ownIdentity } from './own-identity.js';
import { compareAll, type Finding, factsOf, invites, type Sighting, surveyMachines } from './sightings.js';
import { standbyUrls } from './start-check.js';

/** The time between two surveys, in election timeouts. A member without a leader asks after each. */
const TIMEOUTS = { onlyVoter: 3, missingMember: 5, quiet: 30 } as const;

export interface RunningCheckDeps extends AddressPublisherDeps, ConflictReportsDeps {
  readonly dials: () => Dials;
  readonly endpoint: Pick<PeerEndpoint, 'caller'>;
  /** Its own state says that it was removed. */
  readonly isLeaving: () => boolean;
  readonly standBy: (cluster: ClusterReport, reason: string) => void;
}

export class RunningCheck implements Check {
  readonly tickMs: number;
  readonly #deps: RunningCheckDeps;
  readonly #options: IdentityOptions;
  readonly #publisher: AddressPublisher;
  readonly #reports: ConflictReports;
  #askedAtMs = performance.now();
  #isStopped = false;

  constructor(deps: RunningCheckDeps, options: IdentityOptions) {
    this.#deps = deps;
    this.#options = options;
    this.#publisher = new AddressPublisher(deps, options);
    this.#reports = new ConflictReports(deps, options);
    this.tickMs = options.electionTimeoutMs;
  }

  /** The answers to a pending survey are dropped. */
  stop(): void {
    this.#isStopped = true;
  }

  tick(): boolean {
    const outdatedUrls = this.#publisher.outdatedUrls();
    this.#reports.update(this.#isAlone, outdatedUrls);
    return this.#isSurveyDue || outdatedUrls !== null || this.#deps.address.isNew;
  }

  async run(): Promise<void> {
    const { member, address } = this.#deps;
    if (member.node.leader !== 0) {
      if (address.isNew) await address.admit();
      await this.#publisher.publish();
    }
    if (this.#isSurveyDue) await this.#survey();
  }

  get #isAlone(): boolean {
    return this.#deps.member.node.leader === 0 || this.#deps.isLeaving();
  }

  get #leadsAlone(): boolean {
    const { id, node, state } = this.#deps.member;
    return node.isLeader && isOnlyVoter(id, state);
  }

  /**
   * Its former host may boot again, or another machine has announced a fork. An orchestrator's old addresses are gone.
   */
  get #mayHaveFork(): boolean {
    return !this.#options.hasDynamicAddresses && (this.#deps.address.vacatedUrls.length > 0 || this.#caller !== null);
  }

  get #caller(): PeerEndpoint['caller'] {
    const { caller } = this.#deps.endpoint;
    return caller === null || this.#timeoutsSince(caller.atMs) > TIMEOUTS.quiet ? null : caller;
  }

  get #isSurveyDue(): boolean {
    const { id, node, state, transport } = this.#deps.member;
    const waited = this.#timeoutsSince(this.#askedAtMs);
    if (this.#isAlone) return waited >= 0.5;
    const { secondLeader, separateClusters } = this.#deps.status;
    if (this.#leadsAlone || secondLeader !== null || separateClusters !== undefined)
      return waited >= TIMEOUTS.onlyVoter;
    if (this.#mayHaveFork) return waited >= TIMEOUTS.missingMember;
    // Followers need no other member than the leader.
    const isMissing = (other: { id: number }): boolean =>
      other.id !== id && !transport.peerDetails(other.id)?.connected;
    if (node.isLeader && state.members.list().some(isMissing)) return waited >= TIMEOUTS.missingMember;
    return this.#options.hasDynamicAddresses && waited >= TIMEOUTS.quiet;
  }

  #timeoutsSince(timeMs: number): number {
    return (performance.now() - timeMs) / this.#options.electionTimeoutMs;
  }

  async #survey(): Promise<void> {
    const { member, address, status, dials } = this.#deps;
    const basis = ownIdentity(member.log.identity, member.founding.founders);
    const { peer, client } = dials();
    // The other side of a fork may know of no second machine, so it is told where to ask.
    const caller = status.secondLeader === null ? undefined : this.#options.peerUrls[0];
    const announced = { peer: caller === undefined ? peer : { ...peer, caller }, client };
    const { sightings, ownUrls } = await surveyMachines(announced, this.#options, basis, await this.#knownUrls());
    this.#askedAtMs = performance.now();
    const own = sightings.length > 0 && this.#leadsAlone ? await this.#withHistory(basis) : basis;
    if (own === null || this.#isStopped) return;
    address.answersAt(ownUrls);
    await this.#act(own, this.#evaluate(own, sightings));
  }

  #evaluate(own: OwnIdentity, sightings: readonly Sighting[]): Finding[] {
    const compared = compareAll(own, sightings);
    const isLed = compared.some((one) => one.relation === 'same' && hasLeader(one));
    return compared.map((one) => {
      const onlyLeader = hasLeader(one) && !isLed && this.#neverHadLeader;
      return { ...one, action: actionFor(one.relation, 'running', { ...factsOf(one, this.#options), onlyLeader }) };
    });
  }

  async #act(own: OwnIdentity, findings: readonly Finding[]): Promise<void> {
    const { address, standBy } = this.#deps;
    const winner = findings.find(({ action }) => action === 'stand-by');
    if (winner !== undefined) return standBy(winner.report, explainStandBy(winner));
    const ours = findings.filter(({ action }) => action === 'connect');
    const reported = findings.filter(({ action }) => action === 'report');
    const strangers = reported.filter(({ relation }) => relation === 'foreign' || relation === 'successor');
    const forks = reported.filter((finding) => !strangers.includes(finding));
    const fork = forks.find(({ isNamed }) => isNamed) ?? forks[0];
    this.#reports.fork(own, fork);
    const separate = strangers.filter((stranger) => this.#wasMeantAsPeer(own, stranger));
    this.#reports.separate(own, separate);
    this.#reports.strangers(own, strangers, ours.some(hasLeader));
    if (address.isNew && fork !== undefined) return;
    if (address.isNew && ours.some((one) => invites(own, one, this.#options))) await address.admit();
    if (!this.#isStopped) this.#connect(own, ours);
  }

  /**
   * Old configuration may name an address that another cluster has reused. So a stranger counts only if this member is
   * the only voter, or if a member that never started is expected at that address.
   */
  #wasMeantAsPeer(own: OwnIdentity, { isNamed, relation, report, url }: Finding): boolean {
    const { id, state } = this.#deps.member;
    const wasSplitByRecovery = relation === 'successor' || own.formerClusterId === report.clusterId;
    if (!isNamed || wasSplitByRecovery || this.#options.arbiter) return false;
    const expectedUrls = state.members
      .list()
      .flatMap(({ directoryId, peerUrls }) => (directoryId === '' ? peerUrls : []));
    return isOnlyVoter(id, state) || shareAddress(expectedUrls, [url]);
  }

  async #knownUrls(): Promise<string[]> {
    const { member, address, status } = this.#deps;
    const members = member.state.members.list();
    const peerUrls = members.flatMap((record) => record.peerUrls);
    // A former member may have given up its peer URL, and still point to the cluster on its client port.
    if (this.#isAlone) return [...peerUrls, ...members.flatMap((one) => (one.id === member.id ? [] : one.clientUrls))];
    const forkUrls = [...address.vacatedUrls, ...(await this.#callerUrls())];
    if (!this.#leadsAlone && status.secondLeader === null) return this.#mayHaveFork ? forkUrls : [];
    return [...peerUrls, ...standbyUrls(member.state), ...forkUrls];
  }

  /** Callers are not authenticated, so one can make this member ask only the host from which it has called. */
  async #callerUrls(): Promise<string[]> {
    const caller = this.#caller;
    if (caller === null) return [];
    const destinations = await destinationsOf(caller.url, this.#deps.dials().peer).catch(() => []);
    const isCaller = destinations.some(({ url, address }) => (address?.address ?? hostOf(url)) === caller.address);
    return isCaller ? [caller.url] : [];
  }

  /** Null if this member could not confirm that it still leads alone. */
  async #withHistory(own: OwnIdentity): Promise<OwnIdentity | null> {
    const { node, state } = this.#deps.member;
    // A learner may have applied its promotion before this member has.
    const index = await node.readBarrier({ timeoutMs: this.#options.electionTimeoutMs }).catch(() => null);
    if (index === null || this.#isStopped || !this.#leadsAlone) return null;
    const origin = { peerUrls: [...this.#options.peerUrls, ...this.#deps.address.formerUrls], lastIndex: 0 };
    return { ...own, history: historyOf(state, node.status().confIndex, origin) };
  }

  /** Lets the transport dial members where they are now. The handshake decides whether it has reached them. */
  #connect(own: OwnIdentity, ours: readonly Finding[]): void {
    const { member, address } = this.#deps;
    const allowed = ours.filter(({ isNamed }) => isNamed || (this.#isAlone && !address.isNew));
    const reports = address.isNew || !this.#isAlone ? [] : allowed.map(({ report }) => report);
    reports.sort((one, other) => other.appliedIndex - one.appliedIndex);
    const newest = reports.find(({ leaderId }) => leaderId !== '');
    const urls = new Map(newest?.members.map(({ id, peerUrls }) => [id, peerUrls[0]]));
    const recordOf = (id: string) => member.state.members.get(parseId(id));
    for (const { machine, url } of allowed) {
      if (machine?.memberId === undefined) continue;
      urls.set(machine.memberId, recordOf(machine.memberId)?.peerUrls.includes(url) ? url : machine.peerUrl);
    }
    const found = new Map<number, string>();
    // Any machine could claim the id of a member that has no directory yet.
    for (const [id, url] of urls) if (url && recordOf(id)?.directoryId) found.set(parseId(id), url);
    member.foundAt(found);
    // Members that were added meanwhile do not dial this one if they have another address for it, or have removed it.
    const unaware = reports.filter(
      ({ members }) => !members.some(({ id, peerUrls }) => id === own.id && shareAddress(peerUrls, address.move.to)),
    );
    if (unaware.length > 0) member.meet(unaware.flatMap(contactsIn));
  }

  get #neverHadLeader(): boolean {
    return this.#isAlone && hasOnlyFirstEntries(this.#deps.member.log);
  }
}

function hasLeader({ report }: Sighting): boolean {
  return report.leaderId !== '';
}
