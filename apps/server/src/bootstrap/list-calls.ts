/**
 * The calls by which the machines of a cluster tell the empty machines of their folder that it exists. A call never
 * supplies a cluster to join, since a test copy makes the same calls.
 */
import type { IncomingHttpHeaders } from 'node:http';
import { Agent } from 'node:https';
import { type Dial, destinationsOf, survey } from '@understudy/cluster/internal/peers';

export const CALL_INTERVAL_MS = 1000;

const HEADER = 'understudy-listed-by';
const MAX_FIELD_CHARACTERS = 300;

export interface Caller {
  readonly name: string;
  readonly peerUrl: string;
  readonly clusterId: string;
  /** A standby has no data, and calls only while it finds no leader. */
  readonly isStandby: boolean;
}

export function encodeCaller({ name, peerUrl, clusterId, isStandby }: Caller): string {
  return String(new URLSearchParams({ name, url: peerUrl, cluster: clusterId, ...(isStandby && { role: 'standby' }) }));
}

export function decodeCaller(text: string): Caller {
  const fields = new URLSearchParams(text);
  const field = (name: string): string =>
    (fields.get(name) ?? '').slice(0, MAX_FIELD_CHARACTERS).replace(/\p{C}/gu, '?');
  return {
    name: field('name'),
    peerUrl: field('url'),
    clusterId: field('cluster'),
    isStandby: field('role') === 'standby',
  };
}

/** Null for a request that is no such call. */
export function callerIn({ [HEADER]: header }: IncomingHttpHeaders): Caller | null {
  return typeof header === 'string' ? decodeCaller(header) : null;
}

/** Keeps one connection to each machine that it calls, since a TLS handshake costs far more than a call. */
export class ListCalls {
  /** By addresses: a name that has moved gets another agent, and so a new connection. */
  readonly #agents = new Map<string, Agent>();

  /** Resolves with the peer URL of the machine that has answered, if one has. Never rejects. */
  async call(url: string, caller: Caller, dial: Dial): Promise<string | undefined> {
    const found = await destinationsOf(url, dial).catch(() => null);
    if (found === null) return undefined;
    const addresses = found
      .map(({ address }) => address?.address)
      .sort()
      .join();
    const agent = this.#agents.get(addresses) ?? new Agent({ keepAlive: true, maxCachedSessions: 0 });
    this.#agents.set(addresses, agent);
    const [answer] = await survey([url], { ...dial, headers: { [HEADER]: encodeCaller(caller) }, agent });
    return answer?.machine?.peerUrl;
  }

  /** Closes the connections. A later call opens a new one. */
  stop(): void {
    for (const agent of this.#agents.values()) agent.destroy();
    this.#agents.clear();
  }
}
