/** A request to another machine's peer port, with a check that the expected machine answers there. */

import type { Fetched, FetchOptions } from '../net/dial.js';
import { fetchAnswer } from '../net/fetch-json.js';
import { formatId } from '../records/member-id.js';
import { machineInHeaders, memoryInHeaders } from './cluster-memory.js';

interface Target {
  readonly kind: 'member' | 'standby';
  /** A member id or a registration. */
  readonly id: number;
  readonly clusterId: string;
  readonly peerUrls: readonly string[];
}

/** One of its URLs is enough, since they may be on different networks. */
export async function fetchFrom(target: Target, path: string, options: FetchOptions): Promise<Fetched> {
  if (target.peerUrls.length === 0) throw new Error('it has no peer URL');
  return Promise.any(
    target.peerUrls.map(async (url) => {
      const answer = await fetchAnswer(`${url}${path}`, options);
      if (!isFrom(target, answer)) throw new Error(`something else answers at ${url}`);
      return answer;
    }),
  ).catch(({ errors }: AggregateError) => Promise.reject(errors[0]));
}

function isFrom({ kind, id, clusterId, peerUrls }: Target, { status, headers }: Fetched): boolean {
  const machine = machineInHeaders(headers);
  // Members of early releases do not name themselves.
  if (kind === 'member') return machine === undefined ? status === 200 : machine.memberId === formatId(id);
  const memory = memoryInHeaders(headers);
  const isOurs = memory?.kind === 'remembers' && memory.clusterId === clusterId;
  return isOurs && (machine === undefined || peerUrls.includes(machine.peerUrl));
}
