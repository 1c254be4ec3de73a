/** The recent load of each client connection. The heaviest are those whose calls took the most time in sum. */
import type { ClientLoad } from '@understudy/protocol';
import type { Call } from '@understudy/rpc-server';
import { Recent } from './recent.js';
import { Scraped } from './scraped.js';

/** In one window. Beyond it, the lighter half is forgotten. */
const MAX_CONNECTIONS = 8192;
const MAX_LISTED = 5;
export const MAX_USER_CHARACTERS = 100;

class Sums {
  user = '';
  calls = 0;
  bytes = 0;
  busyMs = 0;

  add(user: string, calls: number, bytes: number, busyMs: number): void {
    if (user !== '') this.user = user;
    this.calls += calls;
    this.bytes += bytes;
    this.busyMs += busyMs;
  }
}

type ByAddress = Map<string, Sums>;

export class ClientLoads {
  readonly #scraped = new Scraped();
  readonly registry = this.#scraped.registry;
  readonly #recent = new Recent<ByAddress>(() => new Map());
  /** Their time counts already: in a burst of lists, none may end for seconds. */
  readonly runningLists = new Set<Call>();

  constructor() {
    // By rank: /metrics needs no login, and each address would be a new time series.
    this.#scraped.gauges(
      'understudy_client_load',
      'Mean calls in progress of the five heaviest client connections, by "rank". "ctl status" names them.',
      ['rank'],
      () =>
        this.heaviest(performance.now()).map(({ busyUs, spanMs }, at) => [
          { rank: `${at + 1}` },
          busyUs / 1000 / spanMs,
        ]),
    );
  }

  /** Allocates only for a connection's first call in a window. */
  record(address: string, user: string, bytes: number, durationMs: number, nowMs: number): void {
    const all = this.#recent.current(nowMs);
    if (all.size >= MAX_CONNECTIONS) for (const [light] of ranked(all).slice(MAX_CONNECTIONS / 2)) all.delete(light);
    sumsOf(all, address).add(user, 1, bytes, durationMs);
  }

  heaviest(nowMs: number): ClientLoad[] {
    const { windows, spanMs } = this.#recent.read(nowMs);
    const all: ByAddress = new Map();
    for (const window of windows) {
      for (const [address, { user, calls, bytes, busyMs }] of window)
        sumsOf(all, address).add(user, calls, bytes, busyMs);
    }
    for (const { client = 'unknown', identity, arrivedMs = nowMs } of this.runningLists) {
      sumsOf(all, client).add(identity?.user ?? '', 0, 0, Math.min(nowMs - arrivedMs, spanMs));
    }
    return ranked(all)
      .slice(0, MAX_LISTED)
      .map(([address, { user, calls, bytes, busyMs }]) => ({
        address,
        user: user.slice(0, MAX_USER_CHARACTERS),
        spanMs,
        calls,
        bytes,
        busyUs: Math.round(1000 * busyMs),
      }));
  }
}

function sumsOf(all: ByAddress, address: string): Sums {
  let sums = all.get(address);
  if (sums === undefined) {
    sums = new Sums();
    all.set(address, sums);
  }
  return sums;
}

function ranked(all: ByAddress): [address: string, sums: Sums][] {
  return [...all].sort((a, b) => b[1].busyMs - a[1].busyMs);
}
