/**
 * Decides what becomes of a machine that reports to the leader: it is a member already, may register, or is refused.
 */

import type { Policy } from '@understudy/membership';
import type { LocalMember } from '../member/local-member.js';
import { sameUrls } from '../net/urls.js';
import { formatId } from '../records/member-id.js';
import type { MemberRecord } from '../records/member-record.js';
import type { StandbyReportRecord } from '../records/standby-record.js';
import { type Evidence, StandbyTrust } from './standby-trust.js';
import { WipedMembers } from './wiped-members.js';

export type Admission =
  | { readonly kind: 'member'; readonly memberId: number }
  | { readonly kind: 'standby'; readonly record: StandbyReportRecord }
  | { readonly kind: 'refused'; readonly text: string };

/** Untrusted machines cannot fill the registry: they are refused once it is half full. */
const UNTRUSTED_LIMIT = 5000;
/**
 * A refused machine reports again within the policy's sync interval, or within this if it has never received the
 * policy.
 */
const RETRY_MS = 5000;
/** The report of a refused machine counts for this many of those intervals. */
const CLAIM_INTERVALS = 3;

export class StandbyAdmission {
  readonly trust: StandbyTrust;
  readonly #member: LocalMember;
  readonly #policy: () => Policy;
  readonly #onClaim: () => void;
  readonly #wiped: WipedMembers;

  /** `onClaim` is called when a machine says that a member has lost its data. */
  constructor(member: LocalMember, policy: () => Policy, onClaim: () => void) {
    const { node, config } = member;
    this.#member = member;
    this.#policy = policy;
    this.#onClaim = onClaim;
    this.trust = new StandbyTrust(member);
    let ticks = 0;
    node.on('tick', () => {
      ticks += 1;
    });
    this.#wiped = new WipedMembers({
      now: () => ticks,
      silence: (id) => {
        const answeredMs = node.status().peers.find((peer) => peer.id === id)?.answeredMs ?? null;
        return answeredMs === null ? null : answeredMs / config.heartbeatIntervalMs;
      },
    });
  }

  /** How long the report of a refused machine counts. */
  get claimMs(): number {
    return CLAIM_INTERVALS * Math.max(RETRY_MS, this.#policy().standbySyncIntervalMs);
  }

  lostMembers(): ReadonlySet<number> {
    return this.#wiped.within(this.claimMs / this.#member.config.heartbeatIntervalMs);
  }

  /** This member begins to lead. */
  clear(): void {
    this.#wiped.clear();
    this.trust.clear();
  }

  validate(report: StandbyReportRecord, evidence: Evidence): Admission {
    const { members, standbys } = this.#member.state;
    const own = members.list().find((member) => isMachineOf(member, report));
    if (own !== undefined) return { kind: 'member', memberId: own.id };
    const original = members.list().find(({ registration }) => registration === report.registration);
    if (original !== undefined) {
      return refused(
        `${describe(original)} has the registration of this machine; if this data directory is a copy, empty it`,
      );
    }
    const owner = members.list().find(({ peerUrls }) => peerUrls.some((url) => report.peerUrls.includes(url)));
    if (this.trust.trusts(report, evidence)) {
      const record: StandbyReportRecord = this.trust.isApproved(report) ? { ...report, approved: true } : report;
      return owner === undefined ? { kind: 'standby', record } : refused(this.#claim(owner, report));
    }
    const rival = this.trust.displacedBy(report);
    if (owner !== undefined) return this.#refuseAsApplicant(report, evidence, `${describe(owner)} has its peer URLs`);
    if (rival !== undefined) {
      return this.#refuseAsApplicant(
        report,
        evidence,
        `standby ${rival.registration} has its registration or its peer URLs`,
      );
    }
    if (standbys.size >= UNTRUSTED_LIMIT && standbys.get(report.registration) === undefined) {
      return this.#refuseAsApplicant(report, evidence, `${standbys.size} standbys are registered`);
    }
    return { kind: 'standby', record: { ...report, untrusted: true } };
  }

  #refuseAsApplicant(report: StandbyReportRecord, evidence: Evidence, obstacle: string): Admission {
    const text = `${obstacle}, and it is not trusted: ${this.trust.explain(report, evidence)}`;
    if (this.trust.addApplicant({ report, evidence, heardAtMs: performance.now() })) {
      this.#member.logger.warn(
        { standby: report.name, peerUrls: report.peerUrls },
        `a machine cannot register: ${text}`,
      );
    }
    return refused(text);
  }

  /** Records the claim that `owner` has lost its data. Returns the reason for the refusal. */
  #claim(owner: MemberRecord, { registration, peerUrls }: StandbyReportRecord): string {
    const who = describe(owner);
    if (!sameUrls(owner.peerUrls, peerUrls) || !this.#wiped.claim(owner.id, registration)) {
      return `${who} runs with a peer URL of this machine; give this machine URLs of its own`;
    }
    this.#onClaim();
    const { activeSize, paused } = this.#policy();
    const { advice, state } = this.#member;
    const when = paused
      ? `after ${advice.resume}`
      : activeSize === 'auto' && !state.confState.voters.includes(owner.id)
        ? `once the size is set, with ${advice.setSize}`
        : 'when the member has been unreachable for failoverAfter';
    return `this machine has no data, and ${who} has its peer URLs; it is to be removed first, which the leader does by itself ${when}`;
  }
}

/**
 * The standby was activated as this member, or an operator added the member by its peer URLs and it has not started.
 */
function isMachineOf({ registration, directoryId, peerUrls }: MemberRecord, report: StandbyReportRecord): boolean {
  const isForIt = registration === '' ? directoryId === '' : registration === report.registration;
  return isForIt && sameUrls(peerUrls, report.peerUrls);
}

function describe({ id, name }: MemberRecord): string {
  return name === '' ? `member ${formatId(id)}` : `member ${name} (${formatId(id)})`;
}

function refused(text: string): Admission {
  return { kind: 'refused', text };
}
