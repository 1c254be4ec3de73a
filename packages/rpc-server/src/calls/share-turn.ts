/**
 * Divides long work, such as encoding a large answer, into turns of the event loop, so that heartbeats and other calls are
 * not delayed. All long work of the process together has a few milliseconds in each turn, in the order in which it waits.
 */

/** Work that begins before this is over may take as long again. */
const SHARE_MS = 4;

interface Turn {
  /** When long work began in this turn; null if it has not. */
  beganMs: number | null;
  readonly waiting: Set<() => void>;
}

/** A global, so that all copies of this module share it, and a simulator can give each of its processes another one. */
const TURN = Symbol.for('understudy.turn');
const ofProcess = globalThis as { [TURN]?: Turn };

/** To be awaited between the steps of long work. A step must be short. */
export function shareTurn(): Promise<void> | undefined {
  ofProcess[TURN] ??= { beganMs: null, waiting: new Set() };
  const turn = ofProcess[TURN];
  if (turn.beganMs === null) {
    begin(turn);
    return undefined;
  }
  if (turn.waiting.size === 0 && performance.now() - turn.beganMs < SHARE_MS) return undefined;
  return new Promise((resolve) => {
    turn.waiting.add(resolve);
  });
}

function begin(turn: Turn): void {
  turn.beganMs = performance.now();
  setImmediate(() => {
    turn.beganMs = null;
    const [next] = turn.waiting;
    if (next === undefined) return;
    turn.waiting.delete(next);
    begin(turn);
    next();
  });
}
