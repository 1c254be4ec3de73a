/**
 * The streams of standbys to this member. The leader writes new ones to the registry and sends each its instructions.
 * The registry is replicated; the streams and the times of the last reports belong to this leader. A member that does
 * not lead answers with the leader's address, and ends the stream, unless the standby only watches for a new leader.
 */

import type { Policy, StandbyPurpose, StandbyView, Verdict } from '@understudy/membership';
import type { KeptData } from '../identity/set-aside-data.js';
import type { LocalMember } from '../member/local-member.js';
import { RUNS_FIRST_RELEASE, standbyRunsFirstRelease } from '../peers/first-release.js';
import { formatId, parseId } from '../records/member-id.js';
import type { StandbyInstruction, StandbyReport } from '../records/standby-messages.js';
import type { StandbyRecord, StandbyReportRecord } from '../records/standby-record.js';
import { RegistryWriter } from './registry-writer.js';
import { type Admission, StandbyAdmission } from './standby-admission.js';
import { gathered, gatherMs, TurnQueue } from './standby-batches.js';
import { CLONE_TEXT, StandbyClones } from './standby-clones.js';
import type { NewReservation, StandbyRegistry } from './standby-registry.js';
import { keptDataIn, reportOf, sameReport, validateReport } from './standby-report.js';
import { type Certified, type InstructionSink, instructionFor, StandbyStream } from './standby-stream.js';

const NO_HISTORY = { drained: false, failedActivations: 0, reservation: null } as const;

export interface ReportHandler {
  onMessage(report: StandbyReport): void;
  onDrain(): void;
  onHalfClose(): void;
  onClose(): void;
}

export class Registrar implements StandbyRegistry {
  readonly #member: LocalMember;
  readonly #policy: () => Policy;
  readonly #admission: StandbyAdmission;
  readonly #clones: StandbyClones;
  readonly #streams = new Set<StandbyStream>();
  /** A machine has one stream: the last one on which it was admitted. */
  readonly #byRegistration = new Map<string, StandbyStream>();
  /** The streams that only watch for a new leader, with the registration that each named. */
  readonly #watchers = new Map<StandbyStream, string>();
  /** When each registered standby was last connected, on the clock of `performance.now()`. */
  readonly #heardAtMs = new Map<string, number>();
  /** The standbys of 0.1.0 that the log has named. */
  readonly #warnedOf = new Set<string>();
  /** A report that must be written is answered only after the write. */
  readonly #writer: RegistryWriter;
  readonly #pushes = new TurnQueue<StandbyStream>((stream) => this.#push(stream));
  readonly #connectionsChanged: () => void;
  #onConnections: () => void = () => undefined;
  #leadingSinceMs = performance.now();
  #sentPolicy = '';
  #wasLeader = false;

  constructor(member: LocalMember, policy: () => Policy) {
    const { node, state } = member;
    const gatheringMs = (): number => gatherMs(state.standbys.size);
    this.#member = member;
    this.#policy = policy;
    this.#connectionsChanged = gathered(gatheringMs, () => this.#onConnections());
    this.#admission = new StandbyAdmission(member, policy, this.#connectionsChanged);
    this.#writer = new RegistryWriter(member, this.#admission, (streams) => this.#pushes.add(streams));
    this.#clones = new StandbyClones({
      members: () => state.members.list(),
      admission: this.#admission,
      holderOf: (registration) => this.#byRegistration.get(registration),
      prompt: (stream) => this.#send(stream, { ...stream.lastSent, nextCheckMs: 0 }),
    });
    node.on('leader-change', () => this.#leadershipChanged());
    state.on('members', () => this.#pushes.add(this.#byRegistration.values()));
    state.on(
      'standbys',
      gathered(gatheringMs, () => this.#pushes.add(this.#outdated())),
    );
    state.on('ladder', () => this.#policyChanged());
    this.#leadershipChanged();
  }

  /** Accepts the stream of a standby. See `StandbyStream` for `isOutdated`. */
  open(sink: InstructionSink, certified: Certified = false, isOutdated?: () => boolean): ReportHandler {
    const stream = new StandbyStream(sink, certified);
    stream.isOutdated = isOutdated;
    this.#streams.add(stream);
    return {
      onMessage: (report) => this.#reported(stream, report),
      onDrain: () => undefined,
      onHalfClose: () => this.#end(stream),
      onClose: () => this.#forgetStream(stream),
    };
  }

  whenConnected(listener: () => void): void {
    this.#onConnections = listener;
  }

  views(nowMs: number): readonly StandbyView[] {
    return this.#member.state.standbys.list().map((record) => this.#view(record, nowMs));
  }

  /** Untrusted machines that cannot even register, since they would take the place of another: see `StandbyTrust`. */
  applicants(nowMs: number): readonly StandbyView[] {
    return this.#admission.trust.applicants(nowMs - this.#admission.claimMs).map(({ report, evidence, heardAtMs }) => ({
      ...this.#view({ ...report, ...NO_HISTORY }, nowMs),
      ...{ connected: false, lastSeenMs: heardAtMs, untrusted: this.#admission.trust.explain(report, evidence) },
    }));
  }

  /** The same object for as long as the standby stays connected; undefined if it is not. */
  connectionOf(registrationId: number): object | undefined {
    return this.#byRegistration.get(formatId(registrationId));
  }

  /** See `StandbyReport.hostReport`. Undefined if the standby is not connected, or has sent none. */
  hostReportOf(registrationId: number): Uint8Array | undefined {
    return this.#byRegistration.get(formatId(registrationId))?.hostReport;
  }

  /** The connected standbys that have data which the cluster may lack. */
  keptData(): { readonly standby: StandbyReportRecord; readonly kept: KeptData }[] {
    return [...this.#byRegistration.values()].flatMap(({ report, keptData }) =>
      report && keptData ? { standby: report, kept: keptData } : [],
    );
  }

  /** The standby gets the verdict with its next instruction. */
  setVerdict(registrationId: number, { state, reasons }: Verdict): void {
    const stream = this.#byRegistration.get(formatId(registrationId));
    if (stream === undefined || state === 'unverified') return;
    stream.unfit = reasons.map(({ text, remedy }) => `${text}. ${remedy}`).join(' ');
  }

  lostMembers(_nowMs?: number): ReadonlySet<number> {
    return this.#admission.lostMembers();
  }

  /** Trusts this standby or applicant from now on. Rejects if the registry could not be written. */
  async approve(standby: StandbyView): Promise<void> {
    const report = reportOf(standby);
    const { trust } = this.#admission;
    const isRegistered = this.#member.state.standbys.get(report.registration) !== undefined;
    if (isRegistered && trust.displacedBy(report) === undefined) {
      await this.#writer.propose('registerStandbys', { standbys: [{ ...report, approved: true }] });
    } else trust.approve(report);
  }

  async reserve({ registrationId, ...reservation }: NewReservation): Promise<void> {
    await this.#writer.propose('reserveStandby', { registration: formatId(registrationId), ...reservation });
  }

  async release(registrationId: number, token: number): Promise<void> {
    await this.#writer.propose('releaseStandby', { registration: formatId(registrationId), token });
  }

  async forget(registrationIds: readonly number[]): Promise<void> {
    const registrations = registrationIds.map(formatId);
    await this.#writer.propose('forgetStandbys', { registrations });
    for (const registration of registrations) this.#heardAtMs.delete(registration);
  }

  stop(): void {
    this.#onConnections = () => undefined;
    for (const stream of [...this.#streams]) this.#end(stream);
  }

  #reported(stream: StandbyStream, raw: StandbyReport): void {
    const { node, clusterId } = this.#member;
    if (!this.#streams.has(stream)) return;
    if (raw.watch === true && stream.report === null) this.#watchers.set(stream, raw.registration);
    if (this.#watchers.has(stream) || !node.isLeader) {
      this.#push(stream);
      return;
    }
    const checked = validateReport(raw, clusterId, stream.report);
    stream.keptData = keptDataIn(raw);
    // A copy, since the bytes may be part of a larger buffer.
    stream.hostReport = raw.hostReport && new Uint8Array(raw.hostReport);
    const challenge = stream.examine(raw, this.#admission.trust.secrets);
    if (standbyRunsFirstRelease(raw)) this.#warnOfFirstRelease(raw);
    if (!checked.ok) this.#remove(stream, 'refused', checked.text);
    else if (challenge !== null) this.#send(stream, { challenge, nextCheckMs: 0 });
    else this.#registerUnlessClone(stream, checked.report, raw.leaving);
  }

  #warnOfFirstRelease({ registration }: StandbyReport): void {
    // Any process can send a report, so only registered standbys are logged.
    const known = this.#member.state.standbys.get(registration);
    if (known === undefined || this.#warnedOf.has(registration)) return;
    this.#warnedOf.add(registration);
    const fields = { code: 'old-release', standby: known.name };
    this.#member.logger.warn(fields, `a standby is refused: ${RUNS_FIRST_RELEASE}`);
  }

  #registerUnlessClone(stream: StandbyStream, report: StandbyReportRecord, isLeaving: boolean): void {
    this.#clones.check(stream, report, (isClone) => {
      if (!this.#streams.has(stream)) return;
      if (!this.#member.node.isLeader) this.#push(stream);
      else if (isClone) this.#remove(stream, 'duplicate', CLONE_TEXT);
      else this.#register(stream, report, isLeaving);
    });
  }

  #register(stream: StandbyStream, report: StandbyReportRecord, isLeaving: boolean): void {
    const admission = this.#admit(stream, report);
    if (admission.kind !== 'standby') {
      this.#turnAway(stream, admission);
      return;
    }
    this.#attach(stream, report);
    const known = this.#member.state.standbys.get(report.registration);
    if (isLeaving) void this.#leave(stream, report.registration);
    else if (known !== undefined && sameReport(known, admission.record)) this.#instruct(stream, known);
    else this.#writer.add(stream);
  }

  #admit(stream: StandbyStream, report: StandbyReportRecord): Admission {
    const { trust } = this.#admission;
    const admission = this.#admission.validate(report, stream.evidence);
    const earlier = this.#byRegistration.get(report.registration) ?? stream;
    const isWeaker = trust.isProven(earlier.evidence) && !trust.isProven(stream.evidence);
    if (admission.kind !== 'standby' || !isWeaker) return admission;
    return { kind: 'refused', text: 'an authenticated machine is connected with this registration' };
  }

  #turnAway(stream: StandbyStream, admission: Exclude<Admission, { kind: 'standby' }>): void {
    if (admission.kind === 'refused') {
      this.#remove(stream, 'refused', admission.text);
      return;
    }
    const configIndex = this.#member.node.status().confIndex;
    this.#send(stream, { activation: { memberId: admission.memberId, token: '', configIndex } });
    this.#end(stream);
  }

  #attach(stream: StandbyStream, report: StandbyReportRecord): void {
    const earlier = this.#byRegistration.get(report.registration);
    stream.report = report;
    if (earlier === stream) return;
    if (earlier !== undefined) this.#end(earlier);
    this.#byRegistration.set(report.registration, stream);
    this.#connectionsChanged();
  }

  async #leave(stream: StandbyStream, registration: string): Promise<void> {
    if (!this.#admission.trust.isProven(stream.evidence)) {
      return this.#remove(stream, 'refused', 'it is not authenticated: its registration stays');
    }
    try {
      await this.forget([parseId(registration)]);
      this.#remove(stream, 'left', 'it announced its shutdown');
    } catch (error) {
      this.#member.logger.warn({ err: error, registration }, 'could not forget a standby that left');
      this.#end(stream);
    }
  }

  #view(record: StandbyRecord, nowMs: number): StandbyView {
    const { registration, reservation, drained, failedActivations } = record;
    const { name, peerUrls, clientUrls, zone, protocol } = record;
    const stream = this.#byRegistration.get(registration);
    const connected = stream !== undefined;
    const standbyOnly = record.standbyOnly || stream?.isOutdated?.() === true;
    return {
      ...{ name, peerUrls, clientUrls, zone, standbyOnly, protocol, connected, drained, failedActivations },
      registrationId: parseId(registration),
      lastSeenMs: connected ? nowMs : Math.max(this.#heardAtMs.get(registration) ?? 0, this.#leadingSinceMs),
      reservation: reservation === null ? null : { ...reservation, purpose: reservation.purpose as StandbyPurpose },
      untrusted: this.#admission.trust.objection(record, stream?.evidence),
    };
  }

  #leadershipChanged(): void {
    const { isLeader } = this.#member.node;
    if (isLeader && !this.#wasLeader) {
      this.#leadingSinceMs = performance.now();
      this.#heardAtMs.clear();
      this.#admission.clear();
    }
    this.#wasLeader = isLeader;
    this.#pushes.add([...this.#watchers.keys(), ...this.#byRegistration.values()]);
  }

  #policyChanged(): void {
    const policy = JSON.stringify(this.#policy());
    if (policy === this.#sentPolicy) return;
    this.#sentPolicy = policy;
    this.#pushes.add(this.#byRegistration.values());
  }

  /**
   * The streams of standbys that are no longer registered, or were reserved, released or approved since their last
   * instruction.
   */
  *#outdated(): Iterable<StandbyStream> {
    for (const [registration, stream] of this.#byRegistration) {
      const { lastSent } = stream;
      const known = this.#member.state.standbys.get(registration);
      if (lastSent === null) continue;
      const isApproved = lastSent.untrusted !== undefined && known?.untrusted !== true;
      if (known === undefined || isApproved || (known.reservation !== null) !== lastSent.reserved) yield stream;
    }
  }

  #push(stream: StandbyStream): void {
    const { node, state } = this.#member;
    const { report } = stream;
    if (!this.#streams.has(stream)) return;
    const watching = this.#watchers.get(stream);
    const known = state.standbys.get(watching ?? report?.registration ?? '');
    if (watching !== undefined) this.#instruct(stream, known);
    else if (!node.isLeader || report === null) {
      this.#send(stream, {});
      this.#end(stream);
    } else if (this.#writer.unwritten.has(stream)) return;
    else if (known !== undefined && this.#admission.trust.displacedBy(report) === undefined)
      this.#instruct(stream, known);
    else {
      const admission = this.#admission.validate(report, stream.evidence);
      if (admission.kind === 'standby') this.#remove(stream, 'expired', 'this machine is not in the standby registry');
      else this.#turnAway(stream, admission);
    }
  }

  #instruct(stream: StandbyStream, known: StandbyRecord | undefined): void {
    const view = known === undefined ? undefined : this.#view(known, performance.now());
    const instruction = instructionFor(this.#member, this.#policy(), view);
    stream.lastSent = { reserved: instruction.reserved, untrusted: instruction.untrusted };
    stream.sink.send({ ...instruction, unfit: stream.unfit });
  }

  #send(stream: StandbyStream, more: Partial<StandbyInstruction>): void {
    stream.sink.send({ ...instructionFor(this.#member, this.#policy()), ...more });
  }

  #remove(stream: StandbyStream, reason: 'refused' | 'expired' | 'left' | 'duplicate', text: string): void {
    this.#send(stream, { removal: { reason, text } });
    this.#end(stream);
  }

  #end(stream: StandbyStream): void {
    this.#forgetStream(stream);
    stream.sink.end();
  }

  #forgetStream(stream: StandbyStream): void {
    this.#streams.delete(stream);
    this.#watchers.delete(stream);
    this.#writer.unwritten.delete(stream);
    const registration = stream.report?.registration;
    if (registration === undefined || this.#byRegistration.get(registration) !== stream) return;
    this.#byRegistration.delete(registration);
    if (this.#member.state.standbys.get(registration) === undefined) this.#heardAtMs.delete(registration);
    else this.#heardAtMs.set(registration, performance.now());
    this.#connectionsChanged();
  }
}
