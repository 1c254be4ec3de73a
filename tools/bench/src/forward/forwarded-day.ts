/** An ordinary day through a forwarder. Only that process is measured. */
import type { Comparison } from '../comparison.js';
import { type DayOptions, measureDay } from '../together/ordinary-day.js';
import { startForwarder } from './forwarder.js';

/** With `tls`, both the clients' connections and those to the members are encrypted. */
export function benchForwardedDay(
  comparison: Comparison,
  options: DayOptions,
  { tls }: { tls: boolean },
): Promise<void> {
  const sides = options.sides.map((side) => ({ ...side, tls }));
  const title = tls ? 'forwarding with TLS' : 'forwarding';
  return measureDay(comparison, title, { ...options, sides }, async (cluster, defer) => {
    const forwarder = await startForwarder(cluster);
    defer(() => forwarder.process.stop());
    return { endpoints: [forwarder], pids: [forwarder.process.pid] };
  });
}
