/**
 * A learner becomes a voter only if its log is close to the leader's: a voter that lags would count without helping.
 */

import { PROMOTE_MAX_LAG } from '../setup.js';
import { Violation } from '../violation.js';
import type { Check } from './check.js';
import type { Ledger } from './ledger.js';
import type { Observed } from './observed.js';

export class PromotionRules implements Check {
  readonly name = 'promotion-rules';

  constructor(private readonly ledger: Ledger) {}

  onPromote({ id }: Observed, learner: number): void {
    const last = this.ledger.member(id).durable.last;
    const { before, durable } = this.ledger.member(learner);
    // The leader may not have the report of a loss yet.
    const has = Math.max(durable.last, before?.last ?? 0);
    if (last - has <= PROMOTE_MAX_LAG) return;
    const what = `${last - has} entries behind leader ${id}; at most ${PROMOTE_MAX_LAG} are allowed`;
    throw new Violation(this.name, `learner ${learner} is promoted ${what}`);
  }
}
