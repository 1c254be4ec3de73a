/**
 * Which machines the cluster trusts with its data. Whatever a machine reports is public: its name, its registration,
 * its URLs. So if the leader has a secret or authentication is enabled, only a verified certificate, a shared secret or
 * an approval makes it trusted. An approval stays with one registration at one set of peer URLs. Earlier trust does so
 * only if the leader has no secret: a secret is checked on each connection.
 *
 * An untrusted machine is registered as such, unless it would take the place of a member or of another standby. Then it
 * is an applicant: only this leader knows of it, and an approval is all that it can get.
 */
import type { LocalMember } from '../member/local-member.js';
import { sameUrls } from '../net/urls.js';
import type { StandbyReportRecord } from '../records/standby-record.js';

/** What a machine has shown on its connection. */
export type Evidence = 'certificate' | 'secret' | 'other-secret' | 'unchecked-secret' | 'nothing';

export interface Applicant {
  readonly report: StandbyReportRecord;
  readonly evidence: Evidence;
  /** When the machine last reported, on the clock of `performance.now()`. */
  readonly heardAtMs: number;
}

const MAX_APPLICANTS = 100;

type TrustingMember = Pick<LocalMember, 'state' | 'secrets' | 'requiresAuthentication' | 'advice'>;

export class StandbyTrust {
  /** This member's cluster secrets; empty if it has none. */
  readonly secrets: readonly Uint8Array[];
  readonly #member: TrustingMember;
  /** The applicants by `identityOf`; the one that reported longest ago first. */
  readonly #applicants = new Map<string, Applicant>();
  /** Applicants that were approved, until the registry has them; by `identityOf`. */
  readonly #approved = new Set<string>();

  constructor(member: TrustingMember) {
    this.#member = member;
    this.secrets = member.secrets;
  }

  /** Whether this evidence alone makes a machine trusted, without a record or an approval. */
  isProven(evidence: Evidence): boolean {
    return !this.#member.requiresAuthentication || evidence === 'certificate' || evidence === 'secret';
  }

  trusts(report: StandbyReportRecord, evidence: Evidence): boolean {
    if (this.isProven(evidence) || this.isApproved(report)) return true;
    const known = this.#recordOf(report);
    return this.secrets.length === 0 && known !== undefined && known.untrusted !== true;
  }

  isApproved(report: StandbyReportRecord): boolean {
    return this.#recordOf(report)?.approved === true || this.#approved.has(identityOf(report));
  }

  /**
   * Why a registered standby must not be activated; undefined if it may be. `evidence` is that of its connection, if it
   * has one, and counts before the registry has recorded it.
   */
  objection(record: StandbyReportRecord, evidence: Evidence | undefined): string | undefined {
    const isUntrusted = record.untrusted === true || (evidence !== undefined && !this.trusts(record, evidence));
    return this.#member.requiresAuthentication && isUntrusted ? this.explain(record, evidence) : undefined;
  }

  /** Why a machine is not trusted, and what to do, for its own log and for an operator. */
  explain({ registration, peerUrls }: StandbyReportRecord, evidence: Evidence | undefined): string {
    const { secret, untrusted } = this.#member.advice;
    const hasTls = (urls: readonly string[]): boolean => urls.every((url) => url.startsWith('https:'));
    const lacksTls = !hasTls(peerUrls) && this.#member.state.members.list().some((member) => hasTls(member.peerUrls));
    const causes: Partial<Record<Evidence, string>> = {
      nothing: `it has neither ${secret} nor a verified peer certificate${lacksTls ? ', which needs https peer URLs' : ''}`,
      'other-secret': `its ${secret} differs from the leader's`,
      'unchecked-secret': `authentication is enabled, and the leader has no ${secret} to check its secret with`,
    };
    const cause = (evidence && causes[evidence]) ?? 'it was not authenticated when it last registered';
    return `${cause}; ${untrusted(registration)}`;
  }

  #recordOf({ registration, peerUrls }: StandbyReportRecord): StandbyReportRecord | undefined {
    const known = this.#member.state.standbys.get(registration);
    return known !== undefined && sameUrls(known.peerUrls, peerUrls) ? known : undefined;
  }

  /** The registered standby whose registration or peer URLs this other machine has; undefined if there is none. */
  displacedBy(report: StandbyReportRecord): StandbyReportRecord | undefined {
    const { standbys } = this.#member.state;
    return [standbys.get(report.registration), standbys.at(report.peerUrls)].find(
      (known) => known !== undefined && identityOf(known) !== identityOf(report),
    );
  }

  /** Returns true if it is a new applicant. */
  addApplicant(applicant: Applicant): boolean {
    const identity = identityOf(applicant.report);
    const isKnown = this.#applicants.delete(identity);
    this.#applicants.set(identity, applicant);
    const [oldest = ''] = this.#applicants.keys();
    if (this.#applicants.size > MAX_APPLICANTS) this.#applicants.delete(oldest);
    return !isKnown;
  }

  applicants(sinceMs: number): Applicant[] {
    return [...this.#applicants.values()].filter(
      ({ report, heardAtMs }) => heardAtMs >= sinceMs && !this.trusts(report, 'nothing'),
    );
  }

  approve(report: StandbyReportRecord): void {
    this.#approved.add(identityOf(report));
  }

  /** The registry has this machine now, and decides about it. */
  registered(report: StandbyReportRecord): void {
    this.#applicants.delete(identityOf(report));
    this.#approved.delete(identityOf(report));
  }

  clear(): void {
    this.#applicants.clear();
    this.#approved.clear();
  }
}

function identityOf({ registration, peerUrls }: StandbyReportRecord): string {
  return JSON.stringify([registration, ...[...peerUrls].sort()]);
}
