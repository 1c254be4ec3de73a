/**
 * Makes the comparisons of a transaction that only reads, on this member. They may concern very many keys, and so are made in
 * steps, all as of one revision.
 */
import type { OpenTxn, Outcome } from '@understudy/mvcc';
import type { TxnRequest } from '@understudy/protocol';
import type { Task } from '@understudy/protocol/internal';
import type { Member } from '../member/member.js';

/** The ranges of the chosen branches, as of the same revision. Close them all. */
export function* openTxn(member: Pick<Member, 'state'>, request: TxnRequest): Task<Outcome<OpenTxn>> {
  const { mvcc } = member.state;
  const begun = mvcc.openComparisons(request);
  if (!begun.ok) return begun;
  const { comparisons } = begun;
  try {
    while (!comparisons.step()) yield;
    return mvcc.openTxn(request, comparisons);
  } finally {
    comparisons.close();
  }
}
