/**
 * The calls by which a running cluster keeps the machines of its folder from bootstrapping a second one: what a call says,
 * and how long an empty machine waits for the next. A call never supplies a cluster, since a test copy makes the same
 * calls. Pure.
 */
import type { IncomingHttpHeaders } from 'node:http';

/** Each member calls at this interval. */
export const CALL_INTERVAL_MS = 1000;
/** An empty machine listens so long for a first call. It delays every bootstrap. */
export const FIRST_CALL_MS = 3500;
/** It waits so long for a further call, which covers a restart of the callers. */
export const NEXT_CALL_MS = 15_000;
/** A longer gap between two probes may be a pause of the process, in which it heard nothing. */
const MAX_STEP_MS = 1000;

const HEADER = 'understudy-listed-by';
const MAX_FIELD_CHARACTERS = 300;

export interface Caller {
  readonly name: string;
  readonly peerUrl: string;
  readonly clusterId: string;
}

export function callHeaders({ name, peerUrl, clusterId }: Caller): Record<string, string> {
  return { [HEADER]: String(new URLSearchParams({ name, url: peerUrl, cluster: clusterId })) };
}

/** Null for a request that is no such call. */
export function callerIn({ [HEADER]: header }: IncomingHttpHeaders): Caller | null {
  if (typeof header !== 'string') return null;
  const fields = new URLSearchParams(header);
  const field = (name: string): string =>
    (fields.get(name) ?? '').slice(0, MAX_FIELD_CHARACTERS).replace(/\p{C}/gu, '?');
  return { name: field('name'), peerUrl: field('url'), clusterId: field('cluster') };
}

/** Measures for how long an empty machine has listened without a call. */
export class CallListener {
  /** The latest one; null if nobody has called. */
  caller: Caller | null = null;
  #quietMs = 0;
  #countedAtMs: number | null = null;

  hear(caller: Caller, nowMs: number): void {
    this.caller = caller;
    this.#quietMs = 0;
    this.#countedAtMs = nowMs;
  }

  /** To be called after each probe. */
  hasWaitedEnough(nowMs: number): boolean {
    this.#quietMs += Math.min(nowMs - (this.#countedAtMs ?? nowMs), MAX_STEP_MS);
    this.#countedAtMs = nowMs;
    return this.#quietMs >= (this.caller === null ? FIRST_CALL_MS : NEXT_CALL_MS);
  }
}
