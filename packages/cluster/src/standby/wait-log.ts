/** What a standby waits for. The log gets each reason once; probes and clients get the present one. */
import type { MemberView } from '../records/member-view.js';
import { type Advice, DEFAULT_ADVICE } from '../runtime/advice.js';
import type { Logger } from '../runtime/logger.js';

/** Reasons quote other machines, so there may be any number. */
const MAX_LOGGED = 100;

interface ReportOptions {
  readonly code?: string;
  /** How long this reason may last in a healthy cluster. Default: 0. */
  readonly patienceMs?: number;
}

export class WaitLog {
  readonly #logger: Logger;
  /** The reasons that have occurred since the last `clear`. */
  readonly #seen = new Map<string, { readonly firstAtMs: number; isLogged: boolean }>();
  /** Null while it waits for nothing. */
  reason: string | null = null;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** A reason is logged when it occurs again after its `patienceMs`: at a change of leader, many occur once. */
  report(reason: string, { patienceMs = 0, ...fields }: ReportOptions = {}): void {
    this.reason = reason;
    const nowMs = performance.now();
    const seen = this.#seen.get(reason);
    if (seen === undefined) {
      if (this.#seen.size < MAX_LOGGED) this.#seen.set(reason, { firstAtMs: nowMs, isLogged: false });
    } else if (!seen.isLogged && nowMs - seen.firstAtMs >= patienceMs) {
      seen.isLogged = true;
      this.#logger.warn(fields, reason);
    }
  }

  clear(): void {
    this.reason = null;
    this.#seen.clear();
  }
}

export interface StandbyAdvice extends Partial<Pick<Advice, 'recovery'>> {
  /** Replaces the whole advice for an outage. */
  readonly votersUnreachable?: string;
  readonly otherCluster?: string;
}

/** The outage of a standby that finds another cluster in place of its own. */
export const OTHER_CLUSTER_RUNS =
  "this standby's cluster does not answer, but another one does; the standby's log says what to do";

/** Null if it knows no voter. The text is short, since clients truncate the reason of a refused handshake. */
export function describeOutage(members: readonly MemberView[], advice: StandbyAdvice = {}): string | null {
  const voters = members.filter(({ isLearner }) => !isLearner).map(({ name, id }) => name || id);
  if (voters.length === 0) return null;
  const [noun, pronoun] = voters.length === 1 ? ['voter', 'it'] : ['voters', 'them'];
  const remedy = advice.votersUnreachable ?? `start ${pronoun}, or see ${advice.recovery ?? DEFAULT_ADVICE.recovery}`;
  return `this standby waits for the unreachable ${noun} ${voters.sort().join(', ')}; ${remedy}`;
}

export function describeFailedSearch(outage: string | null, failures: readonly string[]): string {
  const causes = failures.toSorted().join('; ');
  return outage === null ? `waiting for a cluster: ${causes}` : `${outage} (${causes})`;
}
