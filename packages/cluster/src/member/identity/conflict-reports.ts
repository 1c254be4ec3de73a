/** Tells the operator what the identity check of a running member has found: in the status, and once in the log. */

import type { OwnIdentity } from '../../identity/identity.js';
import { describeMove, describeSeparate, explainOther, explainSecondLeader } from '../../peers/identity-messages.js';
import type { Logger } from '../../runtime/logger.js';
import type { IdentityOptions } from '../local-machine.js';
import type { OwnAddress } from './own-address.js';
import type { Finding } from './sightings.js';

/** After so many election timeouts without a leader, the others are not just restarting. */
const PATIENT_TIMEOUTS = 10;

const NO_LEADER = 'this member finds no leader among the machines that it knows';

export interface IdentityStatus {
  /**
   * Set while another leader of this cluster is seen. `isAhead`: the configuration names it, and it has more voters.
   */
  secondLeader: { readonly detail: string; readonly isAhead: boolean } | null;
  /** Set while this member's record has an address that it has left. */
  addressChange?: string | undefined;
  /** Set while machines that were configured as one cluster with this member are in others. */
  separateClusters?: string | undefined;
}

export interface ConflictReportsDeps {
  readonly logger: Logger;
  readonly address: OwnAddress;
  /** Where the status reads the results. */
  readonly status: IdentityStatus;
}

export class ConflictReports {
  readonly #deps: ConflictReportsDeps;
  readonly #options: IdentityOptions;
  readonly #logged = new Set<string>();
  /** Null while the member has a leader. */
  #aloneSinceMs: number | null = null;

  constructor(deps: ConflictReportsDeps, options: IdentityOptions) {
    this.#deps = deps;
    this.#options = options;
  }

  /** `outdatedUrls` are those in the member's record, if it has left them. */
  update(isAlone: boolean, outdatedUrls: readonly string[] | null): void {
    const move = { from: outdatedUrls ?? [], to: this.#options.peerUrls };
    this.#deps.status.addressChange = move.from.length > 0 ? describeMove('its directory', move) : undefined;
    if (!isAlone && this.#aloneSinceMs !== null) this.#logged.clear();
    this.#aloneSinceMs = isAlone ? (this.#aloneSinceMs ?? performance.now()) : null;
  }

  fork(own: OwnIdentity, fork: Finding | undefined): void {
    const { status, logger } = this.#deps;
    // With several voters, handshakes keep a copy out, unless it has a quorum of its own. A fork that was found earlier
    // remains one if voters are added.
    const areBothLed = this.#aloneSinceMs === null && fork?.report.leaderId !== '';
    if (fork === undefined || (own.history === null && !areBothLed && status.secondLeader === null)) {
      status.secondLeader = null;
      return;
    }
    const detail = explainSecondLeader(fork);
    if (status.secondLeader === null) logger.error({ code: 'second-leader' }, detail);
    const hasGrown = fork.report.members.some(({ id, isLearner }) => id !== own.id && !isLearner);
    // The named machine may restart while others of the fork answer.
    const wasNamed = fork.isNamed || status.secondLeader?.isAhead === true;
    status.secondLeader = { detail, isAhead: own.history !== null && wasNamed && hasGrown };
  }

  separate({ clusterId }: OwnIdentity, others: readonly Finding[]): void {
    const detail = others.length === 0 ? undefined : describeSeparate(clusterId, others);
    this.#deps.status.separateClusters = detail;
    // `strangers` logs for a member that has no leader, or dynamic addresses.
    if (detail === undefined || this.#aloneSinceMs !== null || this.#options.hasDynamicAddresses) return;
    const text = `this machine is in one of several separate clusters: ${detail}. ${this.#options.advice.unite}`;
    this.#logOnce('error', 'other-cluster', text, others[0]);
  }

  /** `seesLeader`: a member of the own cluster has one. The transport then says why this one cannot connect. */
  strangers({ clusterId }: OwnIdentity, strangers: readonly Finding[], seesLeader: boolean): void {
    const { hasDynamicAddresses, electionTimeoutMs, advice } = this.#options;
    const { address } = this.#deps;
    if (this.#aloneSinceMs === null) {
      const named = strangers.find(({ isNamed }) => isNamed);
      if (named !== undefined && hasDynamicAddresses)
        this.#logOnce('error', 'other-cluster', advice.twoClusters, named);
      return;
    }
    for (const other of seesLeader ? [] : strangers)
      this.#logOnce('error', 'other-cluster', explainOther({ clusterId }, other.report, advice), other);
    if (performance.now() - this.#aloneSinceMs < PATIENT_TIMEOUTS * electionTimeoutMs) return;
    if (address.isNew)
      this.#logOnce(
        'warn',
        'no-leader-found',
        `${describeMove('this directory', address.move)}: ${advice.notAdmitted}`,
      );
    else if (strangers.length === 0 && !seesLeader)
      this.#logOnce('warn', 'no-leader-found', `${NO_LEADER}. ${advice.noLeader(hasDynamicAddresses)}`);
  }

  #logOnce(level: 'warn' | 'error', code: string, text: string, other?: Finding): void {
    if (this.#logged.has(text)) return;
    this.#logged.add(text);
    const details = other && { cluster: other.report.clusterId, peerUrl: other.machine?.peerUrl };
    this.#deps.logger[level]({ code, ...details }, text);
  }
}
