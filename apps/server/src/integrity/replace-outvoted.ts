/**
 * Gives up an outvoted state, and the entries that it was built from: the fault may be in those too. The member keeps its
 * term, its vote and all later entries, so it votes and acknowledges as before.
 */
import { promisify } from 'node:util';
import type { RepairDeps } from './repair-deps.js';

/** Precondition: a majority of the voters has applied the entries up to the index of the verdict. */
export async function replaceOutvoted({ member, host, repair }: RepairDeps, signal: AbortSignal): Promise<void> {
  const { state, logger } = member;
  const { log, outvotedState } = host;
  const verdict = repair.outvotedBy;
  if (verdict === null) return;
  const { mvcc } = state;
  const holds = (): boolean => repair.outvotedBy !== null && state.mvcc === mvcc && log.pendingInstall === null;
  // A log is never compacted past the durable state.
  await promisify(state.flush).call(state);
  if (signal.aborted || !holds() || state.durable.index < verdict.index) return;
  await promisify(log.compact).call(log, verdict.index);
  if (signal.aborted || !holds()) return;
  logger.warn(
    { path: outvotedState.keptAt },
    'the state is set aside, and the leader sends a new one; this member reopens',
  );
  // A snapshot may arrive while the member stops.
  host.reopen(async () => (holds() ? outvotedState.setAside() : undefined));
}
