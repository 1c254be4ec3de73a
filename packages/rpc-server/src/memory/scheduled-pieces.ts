import { type Requester, runStep } from '@understudy/protocol/internal';
import type { CallAccount } from './call-account.js';

/**
 * Makes each piece of a long answer in its connection's turn, and only when the one before was taken. With `memory`, each
 * piece also waits for the budget, and the loop throws an RpcError if the call ends meanwhile.
 */
export async function* scheduled<Piece>(
  requester: Requester,
  pieces: Iterable<Piece>,
  memory?: CallAccount,
): AsyncGenerator<Piece, void> {
  const iterator = pieces[Symbol.iterator]();
  try {
    for (;;) {
      if (memory !== undefined) await memory.awaitPiece();
      const next = await runStep(requester, () => iterator.next());
      memory?.dropPiece();
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    memory?.dropPiece();
    iterator.return?.();
  }
}
