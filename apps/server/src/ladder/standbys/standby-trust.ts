/**
 * Which machines the cluster trusts with its data. Whatever a machine reports is public: its name, its registration,
 * its URLs. So while authentication is enabled, only a verified certificate, the cluster's secret or an approval makes
 * it trusted, and the trust stays with one registration at one set of peer URLs.
 *
 * An untrusted machine is registered as such, unless it would take the place of a member or of another standby. Then it
 * is an applicant: only this leader knows of it, and an approval is all that it can get.
 */
import { sameUrls } from '@understudy/data-dir';
import type { ReplicatedState, StandbyReportRecord } from '@understudy/state-machine';

/** What a machine has shown on its connection. */
export type Evidence = 'certificate' | 'secret' | 'other-secret' | 'unchecked-secret' | 'nothing';

export interface Applicant {
  readonly report: StandbyReportRecord;
  readonly evidence: Evidence;
  /** When the machine last reported, on the clock of `performance.now()`. */
  readonly heardAtMs: number;
}

const MAX_APPLICANTS = 100;

const WHAT_IS_MISSING = {
  nothing: 'it has neither --cluster-secret-file nor a verified peer certificate',
  'other-secret': "its --cluster-secret-file differs from the leader's",
  'unchecked-secret': 'the leader has no --cluster-secret-file to check its secret with',
} as const;

export class StandbyTrust {
  readonly #state: Pick<ReplicatedState, 'mvcc' | 'standbys'>;
  /** The applicants by `identityOf`; the one that reported longest ago first. */
  readonly #applicants = new Map<string, Applicant>();
  /** Applicants that were approved, until the register has them; by `identityOf`. */
  readonly #approved = new Set<string>();

  constructor(state: Pick<ReplicatedState, 'mvcc' | 'standbys'>) {
    this.#state = state;
  }

  /** Whether it needs neither the register nor an approval. */
  isProven(evidence: Evidence): boolean {
    return !this.#state.mvcc.auth.enabled || evidence === 'certificate' || evidence === 'secret';
  }

  trusts(report: StandbyReportRecord, evidence: Evidence): boolean {
    if (this.isProven(evidence) || this.#approved.has(identityOf(report))) return true;
    const known = this.#state.standbys.get(report.registration);
    return known !== undefined && known.untrusted !== true && sameUrls(known.peerUrls, report.peerUrls);
  }

  /** The registered standby whose registration or peer URLs this other machine has; undefined if there is none. */
  displacedBy(report: StandbyReportRecord): StandbyReportRecord | undefined {
    const { standbys } = this.#state;
    return [standbys.get(report.registration), standbys.at(report.peerUrls)].find(
      (known) => known !== undefined && identityOf(known) !== identityOf(report),
    );
  }

  /** Returns true if it is a new applicant. */
  applied(applicant: Applicant): boolean {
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

  /** The register has this machine now, and decides about it. */
  registered(report: StandbyReportRecord): void {
    this.#applicants.delete(identityOf(report));
    this.#approved.delete(identityOf(report));
  }

  clear(): void {
    this.#applicants.clear();
    this.#approved.clear();
  }
}

/** Why a machine is not trusted, and what to do, for its own log and for an operator. */
export function explainDistrust({ registration }: StandbyReportRecord, evidence: Evidence = 'nothing'): string {
  const missing = evidence === 'certificate' || evidence === 'secret' ? 'nothing' : evidence;
  return `authentication is enabled, and ${WHAT_IS_MISSING[missing]}; give all machines one secret, or run "ctl standby approve ${registration}" as root`;
}

function identityOf({ registration, peerUrls }: StandbyReportRecord): string {
  return JSON.stringify([registration, ...[...peerUrls].sort()]);
}
