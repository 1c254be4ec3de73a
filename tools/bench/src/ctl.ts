/** What one call of the command line tool costs: `ctl get`, or `etcdctl get`. */
import { execFile } from 'node:child_process';
import { dirname, join } from 'node:path';
import { promisify } from 'node:util';
import type { TestCluster } from '@understudy/testbed';
import type { Run } from './pairs.js';
import { endedChildrenCpuMs } from './process-usage.js';

const CALLS = 50;

/** Runs the tool that belongs to the cluster's server: `etcdTool`, or the `ctl` of the same build. */
export async function runTool(
  { kind, command: [node, server = ''] }: TestCluster,
  args: readonly string[],
  etcdTool: 'etcdctl' | 'etcdutl' = 'etcdctl',
): Promise<void> {
  // An operator's shell lacks the settings of the server's unit.
  const env = { ...process.env, NODE_OPTIONS: undefined, MALLOC_ARENA_MAX: undefined };
  if (kind === 'etcd') await promisify(execFile)(etcdTool, args, { env });
  else await promisify(execFile)(node, [join(dirname(server), 'understudyctl.js'), ...args], { env });
}

export async function ctlGets(run: Run): Promise<void> {
  const call = (...args: string[]) => runTool(run.cluster, [`--endpoints=${run.cluster.endpoints[0]}`, ...args]);
  await call('put', 'key', 'value');
  await call('get', 'key');
  const calls = run.scaled(CALLS);
  const [cpuMs, clockMs] = [endedChildrenCpuMs(), performance.now()];
  for (let done = 0; done < calls; done++) await call('get', 'key');
  run.add('ctl get: CPU', (endedChildrenCpuMs() - cpuMs) / calls, 'ms');
  run.add('ctl get: time', (performance.now() - clockMs) / calls, 'ms');
}
