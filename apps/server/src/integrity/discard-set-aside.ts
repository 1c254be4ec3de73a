/** Deletes the damaged states of a member once its state in use is proven to replace them. */
import { promisify } from 'node:util';
import type { StateDirectory } from '@understudy/state-machine';
import type { Member } from '../member/member.js';

/** Keeps them if the state in use is corrupt. Rejects, and keeps them, if a step of the proof fails. */
export async function discardSetAside(
  member: Member,
  states: Pick<StateDirectory, 'discardDamaged'>,
  signal: AbortSignal,
): Promise<void> {
  const { node, state } = member;
  // The damaged states have only committed entries, and after the barrier the state in use has all of those.
  const committed = await node.readBarrier({ signal });
  await promisify(state.flush).call(state);
  await state.integrity.verify();
  signal.throwIfAborted();
  if (!member.isCorrupt && state.durable.index >= committed) await states.discardDamaged();
}
