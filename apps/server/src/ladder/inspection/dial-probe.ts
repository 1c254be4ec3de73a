/** Opens a new connection to another machine's peer port, and checks that the expected machine answers there. */

import {
  causeOf,
  type Dial,
  type Fetched,
  fetchAnswer,
  machineInHeaders,
  memoryInHeaders,
} from '@understudy/cluster/internal';
import type { InspectedDial } from '@understudy/protocol';
import { formatId } from '@understudy/state-machine';

export interface Target {
  readonly kind: 'member' | 'standby';
  /** A member id or a registration. */
  readonly id: number;
  readonly clusterId: string;
  readonly peerUrls: readonly string[];
}

/**
 * Makes a probe larger than a jumbo frame, so that it fails on a path that drops full-size packets, as a snapshot would.
 * It is split because proxies limit the length of one header.
 */
const PADDING = Object.fromEntries([1, 2, 3].map((part) => [`x-padding-${part}`, 'x'.repeat(3000)]));

/** Never rejects. */
export function probe(target: Target, dial: Dial, timeoutMs: number): Promise<InspectedDial> {
  const { id } = target;
  return fetchFrom(target, '/version', { dial, timeoutMs, headers: PADDING }).then(
    () => ({ id, failure: '' }),
    (error: Error) => ({ id, failure: causeOf(error, timeoutMs) || 'the connection failed' }),
  );
}

/** One of its URLs is enough, since they may be on different networks. */
export async function fetchFrom(
  target: Target,
  path: string,
  options: Parameters<typeof fetchAnswer>[1],
): Promise<Fetched> {
  if (target.peerUrls.length === 0) throw new Error('it has no peer URL');
  return Promise.any(
    target.peerUrls.map(async (url) => {
      const answer = await fetchAnswer(`${url}${path}`, options);
      if (!isFrom(target, answer)) throw new Error(`something else answers at ${url}`);
      return answer;
    }),
  );
}

function isFrom({ kind, id, clusterId, peerUrls }: Target, { status, headers }: Fetched): boolean {
  const machine = machineInHeaders(headers);
  // Members of early releases do not name themselves.
  if (kind === 'member') return machine === undefined ? status === 200 : machine.memberId === formatId(id);
  const memory = memoryInHeaders(headers);
  const isOurs = memory?.kind === 'remembers' && memory.clusterId === clusterId;
  return isOurs && (machine === undefined || peerUrls.includes(machine.peerUrl));
}
