/** Opens a new connection to another machine's peer port, and checks that the expected machine answers there. */

import { type Dial, fetchFrom } from '@understudy/cluster/internal/peers';
import type { InspectedDial } from '@understudy/protocol';

export type Target = Parameters<typeof fetchFrom>[0];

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
    (error: Error) => ({ id, failure: error.message || 'the connection failed' }),
  );
}
