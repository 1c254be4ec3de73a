/** How long a login takes, alone and among many at once. Each user has a password of its own, hashed at the default cost. */
import { type TestCluster, waitUntil } from '@understudy/testbed';
import { withClusters } from './clusters.js';
import type { Comparison } from './comparison.js';
import { post } from './gateway.js';
import { print, row } from './print.js';
import { restart } from './restart.js';

export interface LoginsOptions {
  readonly runs: number;
  readonly users: number;
  readonly etcd: boolean;
}

export async function benchLogins(comparison: Comparison, { runs, users, etcd }: LoginsOptions): Promise<void> {
  const names = Array.from({ length: users }, (_, index) => `user${index}`);
  await withClusters(etcd, async (clusters) => {
    for (const cluster of clusters) await enableAuth(cluster, ['alone', ...names]);
    print();
    print(row(['logins, ms', '', 'one', `${users} at once`]));
    for (let run = 1; run <= runs; run += 1) {
      for (const { kind, members, endpoints } of clusters) {
        // Our members hash a correct password only at its first use after a start.
        await restart(members, 0);
        const url = endpoints[run % endpoints.length] as string;
        // The first call of a new process also opens a connection and compiles code.
        await logIn(url, ['root']);
        const [oneMs, manyMs] = [await logIn(url, ['alone']), await logIn(url, names)];
        print(row([`run ${run}`, kind, Math.round(oneMs), Math.round(manyMs)]));
        comparison.add(kind, { name: 'one login', unit: 'ms', better: 'less' }, oneMs);
        comparison.add(kind, { name: `${users} logins at once`, unit: 'ms', better: 'less' }, manyMs);
      }
    }
  });
}

/** Resolves with the milliseconds until all have their tokens. A login that times out is repeated, as clients do. */
async function logIn(url: string, users: readonly string[]): Promise<number> {
  const began = performance.now();
  const attempt = async (user: string): Promise<boolean> =>
    (await post(url, 'auth/authenticate', credentials(user))) > 0;
  await Promise.all(users.map((user) => waitUntil(`${user} has a token`, () => attempt(user))));
  return performance.now() - began;
}

const credentials = (name: string): object => ({ name, password: `secret of ${name}` });

async function enableAuth(cluster: TestCluster, users: readonly string[]): Promise<void> {
  const { clientUrl } = await cluster.leader();
  for (const user of ['root', ...users]) await post(clientUrl, 'auth/user/add', credentials(user));
  await post(clientUrl, 'auth/role/add', { name: 'root' });
  await post(clientUrl, 'auth/user/grant', { user: 'root', role: 'root' });
  await post(clientUrl, 'auth/enable', {});
}
