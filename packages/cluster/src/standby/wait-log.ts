/** What a standby waits for. The log gets each reason once; probes and clients get the present one. */
import type { MemberView } from '../records/member-view.js';
import { type Advice, DEFAULT_ADVICE } from '../runtime/advice.js';
import type { Logger } from '../runtime/logger.js';

/** Reasons quote other machines, so there may be any number. */
const MAX_LOGGED = 100;

export class WaitLog {
  readonly #logger: Logger;
  /** How often each reason has occurred since the last `clear`. */
  readonly #counts = new Map<string, number>();
  /** Null while it waits for nothing. */
  reason: string | null = null;

  constructor(logger: Logger) {
    this.#logger = logger;
  }

  /** A reason is logged when it occurs for the second time: at a change of leader, many occur once. */
  report(reason: string, fields: { readonly code?: string } = {}): void {
    this.reason = reason;
    const times = (this.#counts.get(reason) ?? 0) + 1;
    if (times === 1 && this.#counts.size >= MAX_LOGGED) return;
    this.#counts.set(reason, times);
    if (times === 2) this.#logger.warn(fields, reason);
  }

  clear(): void {
    this.reason = null;
    this.#counts.clear();
  }
}

export interface StandbyAdvice extends Partial<Pick<Advice, 'recovery'>> {
  /** Replaces the whole advice for an outage. */
  readonly votersUnreachable?: string;
  readonly otherCluster?: string;
}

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
