// Repeats a harmless request while it has no answer. Behind a gRPC proxy, a copy may reach another member than the one
// that hangs. Earlier copies keep running, since their members may only be slow.
import { ENDED, linkSignals, sleep } from '@understudy/waiting';

export interface HedgeOptions {
  readonly signal?: AbortSignal | undefined;
  /** The wait before the first copy. Each further wait is this much longer. */
  readonly stepMs?: number;
  /** Asked before each copy. It must not reject. */
  readonly mayRepeat?: () => Promise<boolean>;
}

/** With the default step, all of them leave within the default time for a dial. */
const MAX_COPIES = 5;

/** Settles like the first attempt that ends, and aborts the others. */
export function hedged<T>(
  attempt: (signal: AbortSignal) => Promise<T>,
  { signal, stepMs = 100, mayRepeat = async () => true }: HedgeOptions = {},
): Promise<T> {
  const running = linkSignals(signal);
  const repeat = async (send: () => void): Promise<void> => {
    send();
    for (let copy = 1; copy <= MAX_COPIES && (await sleep(copy * stepMs, running.signal)); copy += 1) {
      if (await mayRepeat()) send();
    }
  };
  return new Promise<T>((resolve, reject) => {
    repeat(() => attempt(running.signal).then(resolve, reject)).catch(reject);
  }).finally(() => {
    running.abort(ENDED);
    running.unlink();
  });
}
