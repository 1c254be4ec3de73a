/**
 * How many Kubernetes nodes a cluster carries, by their leases alone. A node renews its Lease object with a compare and
 * put of its own key, and the API servers watch these keys, with previous values, on each member.
 */
import type { Run } from './pairs.js';

const RENEW_EVERY_SECONDS = 10;
/** A rate of renewals counts only if their p99 is below this. */
const P99_BOUND_MS = 250;
/** Renewals in flight. Fewer are tried if the bound is missed; if all miss it, the figure is 0. */
const IN_FLIGHT = [200, 50, 10];
const LEASES = { keys: 10_000, valueBytes: 500 };

export async function kubernetesNodes(run: Run): Promise<void> {
  const name = `Kubernetes nodes, renewals' p99 under ${P99_BOUND_MS} ms`;
  await run.fill(LEASES.keys, LEASES.valueBytes);
  for (const clients of IN_FLIGHT) {
    const shape = { op: 'renew', clients, connections: 9, seconds: 6, watchers: 3, ...LEASES } as const;
    const { perSecond, p99Ms } = await run.warmLoad(name, shape);
    if (p99Ms >= P99_BOUND_MS) continue;
    run.add(name, perSecond * RENEW_EVERY_SECONDS, '', 'more');
    return;
  }
  run.add(name, 0, '', 'more');
}
