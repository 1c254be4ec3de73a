import { type Requester, runStep } from '@understudy/protocol/internal';

/** Makes each piece of a long answer in its connection's turn, and only when the one before was taken. */
export async function* scheduled<Piece>(requester: Requester, pieces: Iterable<Piece>): AsyncGenerator<Piece, void> {
  const iterator = pieces[Symbol.iterator]();
  try {
    for (;;) {
      const next = await runStep(requester, () => iterator.next());
      if (next.done === true) return;
      yield next.value;
    }
  } finally {
    iterator.return?.();
  }
}
