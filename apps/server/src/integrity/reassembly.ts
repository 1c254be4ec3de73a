/** Builds a state from the intact records of all members, for a member that has none and cannot get a snapshot. */
import type { SnapshotMeta } from '@understudy/raft-core';
import { reassembleState } from '@understudy/state-machine';
import type { RepairDeps } from './repair-deps.js';

/** Returns why it failed. If it succeeds, the member reopens with the new state. */
export async function reassemble(
  { member, host, peers, setAside }: RepairDeps,
  signal: AbortSignal,
): Promise<string | null> {
  const { log, states } = host;
  const opened = await Promise.allSettled(setAside.names.map((name) => setAside.open(name)));
  const own = opened.flatMap((result) => (result.status === 'fulfilled' ? [result.value] : []));
  const fits = ({ index, term }: SnapshotMeta): boolean => index > 0 && log.term(index) === term;
  // A snapshot that arrives meanwhile makes the rest of the work needless.
  const installed = new AbortController();
  const abort = (): void => installed.abort();
  member.state.once('installed', abort);
  const needless = AbortSignal.any([signal, installed.signal]);
  const result = await reassembleState({
    directory: states,
    own,
    peers: peers.sources(),
    fits,
    signal: needless,
  }).finally(() => member.state.off('installed', abort));
  if (!result.ok) return peers.canFetch ? result.reason : `${result.reason}; copying records needs cluster version 5`;
  if (signal.aborted || !member.isStateLost) {
    await states.remove(result.path);
    return null;
  }
  member.logger.info({ index: result.at.index }, 'reassembled the state from intact records; this member reopens');
  host.reopen(async () => {
    // A snapshot may have arrived while the member stopped, and the log then continues from that.
    if (member.state.durable.index === 0 && states.staged === null) await states.replaceCurrent(result.path);
  });
  return null;
}
