/** Tells the operator what the identity check of a running member has found: in the status, and once in the log. */
import { describeMove, explainOther, explainSecondLeader } from '../../peers/identity-messages.js';
import type { Logger } from '../../telemetry/logger.js';
import type { Member } from '../member.js';
import type { IdentityOptions } from './identity-options.js';
import type { OwnAddress } from './own-address.js';
import type { OwnIdentity } from './own-identity.js';
import type { Finding } from './sightings.js';

/** After so many election timeouts without a leader, the others are not just restarting. */
const PATIENT_TIMEOUTS = 10;

const NOBODY_LEADS =
  'this member finds no leader among the machines that it knows. If they were replaced while it was away, start it with --join=URL of a present member, in place of --initial-cluster or --bootstrap-expect. If most voters have lost their data, "understudyctl status" says how to recover';
const NO_MAJORITY =
  'this member finds no leader among the machines that it knows. More than half of the voters must run, with their data: scale up again if they were scaled away. Only if that data is lost for ever, run "understudyctl recover --bump-revision 1000000000" on a member that has its own';
const TWO_CLUSTERS =
  'the machines of --join are two clusters, which share no data; keep one, and start the machines of the other with empty data directories';
const NOT_ADMITTED =
  'it connects only to machines that its flags name, and has no leader. If the member has moved, give --join the present addresses of the others. For an independent copy, run "understudyctl recover" on the directory';

export interface ConflictReportsDeps {
  readonly logger: Logger;
  readonly address: OwnAddress;
  /** Where the status reads the results. */
  readonly status: Pick<Member, 'secondLeader' | 'addressChange'>;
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
    if (fork === undefined || (own.history === undefined && !areBothLed && status.secondLeader === null)) {
      status.secondLeader = null;
      return;
    }
    const detail = explainSecondLeader(fork);
    if (status.secondLeader === null) logger.error({ code: 'second-leader' }, detail);
    const hasGrown = fork.report.members.some(({ id, isLearner }) => id !== own.id && !isLearner);
    status.secondLeader = { detail, isAhead: own.history !== undefined && fork.isNamed && hasGrown };
  }

  /** `seesLeader`: a member of the own cluster has one. The transport then says why this one cannot connect. */
  strangers({ clusterId }: OwnIdentity, strangers: readonly Finding[], seesLeader: boolean): void {
    const { hasDynamicAddresses, electionTimeoutMs } = this.#options;
    const { address } = this.#deps;
    if (this.#aloneSinceMs === null) {
      const named = strangers.find(({ isNamed }) => isNamed);
      if (named !== undefined && hasDynamicAddresses) this.#logOnce('error', 'other-cluster', TWO_CLUSTERS, named);
      return;
    }
    for (const other of seesLeader ? [] : strangers)
      this.#logOnce('error', 'other-cluster', explainOther({ clusterId }, other.report, 'member'), other);
    if (performance.now() - this.#aloneSinceMs < PATIENT_TIMEOUTS * electionTimeoutMs) return;
    if (address.isNew)
      this.#logOnce('warn', 'no-leader-found', `${describeMove('this directory', address.move)}: ${NOT_ADMITTED}`);
    else if (strangers.length === 0 && !seesLeader)
      this.#logOnce('warn', 'no-leader-found', hasDynamicAddresses ? NO_MAJORITY : NOBODY_LEADS);
  }

  #logOnce(level: 'warn' | 'error', code: string, text: string, other?: Finding): void {
    if (this.#logged.has(text)) return;
    this.#logged.add(text);
    this.#deps.logger[level]({ code, cluster: other?.report.clusterId, peerUrl: other?.machine?.peerUrl }, text);
  }
}
