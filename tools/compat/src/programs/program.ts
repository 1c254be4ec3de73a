/** What the test knows of a program that uses the cluster, and the ways in which a program can be connected. */
import { addressOf, BALANCER_HOST, FIRST_MACHINES } from './site.js';

/** The hosts that a program is given, once and for all. */
export const ROUTES = {
  list: FIRST_MACHINES.map(addressOf),
  balancer: [addressOf(BALANCER_HOST)],
  local: ['127.0.0.1'],
} as const;

export type Route = keyof typeof ROUTES;

export const ROUTE_NAMES = Object.keys(ROUTES) as readonly Route[];

export const urlsOf = (hosts: readonly string[]): string => hosts.map((host) => `https://${host}:2379`).join();

/** The user of all programs that log in. It may use the keys that begin with `app/` or `/service/`. */
export const LOGIN = { user: 'app', password: 'secret' } as const;

export interface Program {
  readonly name: string;
  /** Returns a test of whether the program has done its work since this call. */
  mark(): () => boolean;
  /** What has happened so far and never should. */
  faults(): string[];
  /** Starts another copy, whose first endpoint is machine `n`. Rejects if that copy cannot work. */
  startCopyAt?(n: number): Promise<void>;
}
