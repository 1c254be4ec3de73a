/** The CPU time of our client and of the npm package `etcd3`, in turns at one etcd. */
import { execFile } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { TestCluster } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import type { PairsOptions } from '../pairs.js';

const LOAD = fileURLToPath(new URL('load.ts', import.meta.url));
const REQUESTS = 20_000;

export async function benchNodeClient(
  comparison: Comparison,
  { runs, scale }: Pick<PairsOptions, 'runs' | 'scale'>,
): Promise<void> {
  const cluster = await TestCluster.start({ kind: 'etcd', voters: 1 });
  try {
    for (const side of Array.from({ length: runs }, () => comparison.sides).flat()) {
      // Without the bench's conditions, the load gets the built client, as its users do.
      const args = ['--import=tsx', LOAD, side, ...cluster.endpoints, String(REQUESTS * scale)];
      const { stdout } = await promisify(execFile)(process.execPath, args);
      for (const [call, us] of Object.entries<number>(JSON.parse(stdout))) {
        comparison.add(
          side,
          { name: `a ${call} with 100 in flight: the client's CPU`, unit: 'µs', better: 'less' },
          us,
        );
      }
    }
  } finally {
    await cluster.stop();
  }
}
