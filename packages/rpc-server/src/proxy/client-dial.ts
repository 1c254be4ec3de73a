/**
 * Dials the members for a client of a standby, when the event loop has time for it. In a burst, the handshakes would
 * otherwise fill the turn, and wait for each other until all have timed out.
 */
import { runFirstStep } from '@understudy/protocol/internal';
import type { ConnectionMemory } from '../memory/connection-memory.js';
import { type DialEnd, type Dialling, dialStaggered } from './staggered-dial.js';

export type DialFailure = 'no-answer' | 'no-memory' | 'client-gone';

/** `onFailure` may be called before this returns. */
export function dialForClient(
  client: ConnectionMemory,
  targets: readonly URL[],
  dial: (target: URL, end: DialEnd) => Dialling,
  onFailure: (failure: DialFailure) => void,
): Dialling {
  let dialling: Dialling | undefined;
  void runFirstStep({}, () => {
    if (client.isClosed) onFailure('client-gone');
    else if (client.budget.mayDial()) dialling = dialStaggered(targets, dial, () => onFailure('no-answer'));
    else onFailure('no-memory');
  });
  return { destroy: () => dialling?.destroy() };
}
