/** The memory of a forwarder whose clients do not read their watches. Each watch falls 2 MB behind. */
import { runShape } from '../measure.js';
import type { Run } from '../pairs.js';
import { peakMemoryMb } from '../process-usage.js';
import { startForwarder } from './forwarder.js';

const NAME = 'forwarding, 1,000 stalled watches';
const LOAD = { client: 'go', op: 'stall', connections: 10, perSecond: 10, seconds: 10, valueBytes: 20_000 } as const;

export async function stalledWatches(run: Run): Promise<void> {
  await run.fill(1, 1);
  const forwarder = await startForwarder(run.cluster);
  try {
    const { failures } = await runShape([forwarder], { ...LOAD, watchers: run.scaled(1000) });
    run.add(`${NAME}: peak memory`, peakMemoryMb([forwarder.process.pid]), 'MB');
    run.addFailures(NAME, failures);
  } finally {
    await forwarder.process.stop();
  }
}
