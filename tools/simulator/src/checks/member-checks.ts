/** The invariants that need nothing but the ledger and the history, in the order in which they are asked. */
import { AcknowledgedWrites } from './acknowledged-writes.js';
import type { Check } from './check.js';
import { CommitQuorum } from './commit-quorum.js';
import { DurableBeforeSent } from './durable-before-sent.js';
import { ElectionQuorum } from './election-quorum.js';
import type { History } from './history.js';
import { LeaderCompleteness } from './leader-completeness.js';
import type { Ledger } from './ledger.js';
import { LogBehindState } from './log-behind-state.js';
import { LogMatching } from './log-matching.js';
import { Monotonic } from './monotonic.js';
import { NewSession } from './new-session.js';
import { OneConfChange } from './one-conf-change.js';
import { OneLeaderATerm } from './one-leader-a-term.js';
import { PromotionRules } from './promotion-rules.js';
import { Recovering } from './recovering.js';
import { RestartKeepsPromises } from './restart-keeps-promises.js';
import { StateEquality } from './state-equality.js';
import { StateMachineSafety } from './state-machine-safety.js';
import { UpToDateVote } from './up-to-date-vote.js';

export function memberChecks(ledger: Ledger, history: History): Check[] {
  return [
    new OneLeaderATerm(),
    new LogMatching(ledger),
    new LeaderCompleteness(ledger),
    new CommitQuorum(ledger),
    new ElectionQuorum(ledger),
    new UpToDateVote(ledger),
    new DurableBeforeSent(ledger),
    new Monotonic(ledger),
    new RestartKeepsPromises(ledger),
    new Recovering(ledger),
    new NewSession(),
    new OneConfChange(ledger),
    new PromotionRules(ledger),
    new StateMachineSafety(ledger, history),
    new StateEquality(history),
    new LogBehindState(ledger),
    new AcknowledgedWrites(history),
  ];
}
