/** How long other writes wait while one request deletes many keys. */
import type { Run } from './pairs.js';

const VALUE_BYTES = 32;
const KEYS_A_TXN = 100;

export async function largeDeletion(run: Run, keys: number): Promise<void> {
  const name = `large deletion, cluster of ${run.cluster.members.length}`;
  const stored = { keys, valueBytes: VALUE_BYTES, leaderOnly: true };
  const requests = Math.ceil(keys / KEYS_A_TXN);
  await run.load('puts before a load', { op: 'put-many', clients: 16, requests, ...stored });
  const { seconds, peakMb } = await run.load(name, { op: 'delete', ...stored });
  run.add(`${name}: pause of writes`, seconds, 's');
  run.add(`${name}: peak memory`, peakMb, 'MB');
}
