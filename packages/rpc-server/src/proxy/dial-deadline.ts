/** The time for a dial. It begins anew when the host's name has been looked up, which has limits of its own. */
import dns from 'node:dns';
import type { LookupFunction } from 'node:net';

export interface DialDeadline {
  /** To be given to the connection as its option `lookup`. */
  readonly lookup: LookupFunction;
  /** To be called when the dial has ended, in whatever way. */
  cancel(): void;
}

/** `lookup` is Node's by default. */
export function dialDeadline(
  timeoutMs: number,
  onTimeout: () => void,
  lookup: LookupFunction = dns.lookup,
): DialDeadline {
  let timer = setTimeout(onTimeout, timeoutMs);
  let cancelled = false;
  return {
    lookup(host, options, done) {
      clearTimeout(timer);
      lookup(host, options, (...answer) => {
        if (!cancelled) timer = setTimeout(onTimeout, timeoutMs);
        done(...answer);
      });
    },
    cancel() {
      cancelled = true;
      clearTimeout(timer);
    },
  };
}
