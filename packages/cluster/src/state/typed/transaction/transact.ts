/** Runs a command or a step of a migration as a transaction, with the time and the random numbers of its entry. */

import { isBug } from '../command-result.js';
import { type CommandContext, contextOf, type Entry, runInContext } from '../entry-context.js';
import { Transaction } from './transaction.js';

export type Outcome =
  | { readonly ok: true; readonly result: unknown }
  /** The data is as it was before. */
  | { readonly ok: false; readonly error: unknown; readonly wasUndone: boolean };

export type Work<Data> = (state: Data, context: CommandContext) => unknown;

/** `work` runs a second time if it needs a large typed array itself; see `bytesView`. */
export function transact<Data extends object>(data: Data, entry: Entry, work: Work<Data>): Outcome {
  const first = new Transaction(data, 'views');
  const outcome = attempt(first, entry, work);
  // A built-in function may refuse a view without looking at it.
  const mayNeedBytes = !outcome.ok && (first.bytes === 'needed' || (first.bytes === 'viewed' && isBug(outcome.error)));
  return mayNeedBytes ? attempt(new Transaction(data, 'real'), entry, work) : outcome;
}

function attempt<Data extends object>(transaction: Transaction<Data>, entry: Entry, work: Work<Data>): Outcome {
  const context = contextOf(entry);
  try {
    const result = runInContext(context, transaction, () => work(transaction.state, context));
    return { ok: true, result: transaction.commit(result) };
  } catch (error) {
    return { ok: false, error, wasUndone: transaction.rollBack() };
  }
}
