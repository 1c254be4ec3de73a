// The printed examples, each as one of three copies. Only their addresses and directories are replaced.
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { freePorts, waitUntil } from '@understudy/testbed';
import { it } from 'vitest';
import { type Cluster, type ClusterError, type JoinOptions, join } from '../../src/index.js';
import { recordingLogger } from './observations.js';

/** How long a call waits for a majority by default. */
const TIMEOUT_MS = 10_000;
const SLOW_START_MS = TIMEOUT_MS + 2000;

function runExample(readme: string, names: Readonly<Record<string, unknown>>): Promise<void> {
  const [, body] = /from '@understudy\/embedded';\n(.*?)```/s.exec(
    readFileSync(new URL(readme, import.meta.url), 'utf8'),
  )!;
  const process = { env: { CLUSTER_SECRET: 'the secret of this test' }, once() {} };
  const scope = { process, sendInvoices() {}, relayOutbox() {}, showBeta() {}, ...names };
  return new Function(...Object.keys(scope), `return (async () => {${body}})()`)(...Object.values(scope));
}

async function killLeader(copies: readonly Cluster[]): Promise<void> {
  for (const copy of copies) {
    const { leader, header } = await copy.client.maintenance.status(copy.client.endpoints[0]!);
    if (leader === header?.memberId) return void process.kill(copy.status().pid!, 'SIGKILL');
  }
  throw new Error('no copy leads');
}

/** `unavailable` means a timeout or a refusal. The test runner may retry only a timeout, which it recognises by name. */
function reportLockTimeouts(copy: Cluster): void {
  const lock = copy.lock.bind(copy);
  copy.lock = (name, work, options) => {
    const deadlineMs = performance.now() + TIMEOUT_MS;
    return lock(name, work, options).catch((cause: ClusterError) => {
      if (cause.code !== 'unavailable' || performance.now() < deadlineMs) throw cause;
      throw Object.assign(new Error('the lock has timed out', { cause }), { name: 'TimeoutError' });
    });
  };
}

it.concurrent.for(['../../README.md', '../../../../README.md'])(
  'the example of %s survives a slow first start and a failover',
  { tags: ['slow'], timeout: 180_000 },
  async (readme, { expect, onTestFinished }) => {
    const ports = await freePorts(3);
    const copies: Cluster[] = [];
    onTestFinished(async () => void (await Promise.all(copies.map((copy) => copy.leave()))));
    const tokens: number[] = [];
    const settle = async (_account: number, { token }: { token: number }): Promise<void> => {
      if (tokens.push(token) === 1) await waitUntil('the leader is among the copies', () => killLeader(copies));
    };
    const start = async (port: number, options: JoinOptions): Promise<Cluster> => {
      if (port !== ports[0]) await sleep(SLOW_START_MS);
      const peers = ports.map((each) => `127.0.0.1:${each}`);
      const copy = await join({ ...options, peers, port, dir: 'temporary', logger: recordingLogger() });
      reportLockTimeouts(copy);
      copies.push(copy);
      return copy;
    };
    await Promise.all(ports.map((port) => runExample(readme, { join: start.bind(null, port), db: { settle } })));
    expect(new Set(tokens).size).toBe(3);
  },
);
