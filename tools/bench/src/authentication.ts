/** Enables authentication through the JSON gateway, which both servers have. */
import { randomUUID } from 'node:crypto';
import type { TestCluster } from '@understudy/testbed';

/** Sets the cluster's `token` to one of root. */
export async function enableAuthentication(cluster: TestCluster): Promise<void> {
  const call = async (path: string, request: object): Promise<unknown> => {
    const response = await fetch(`${cluster.endpoints[0]}/v3/auth/${path}`, {
      method: 'POST',
      body: JSON.stringify(request),
    });
    if (!response.ok) throw new Error(`auth/${path} failed: ${await response.text()}`);
    return response.json();
  };
  const root = { name: 'root', password: randomUUID() };
  await call('user/add', root);
  await call('role/add', { name: 'root' });
  await call('user/grant', { user: 'root', role: 'root' });
  await call('enable', {});
  cluster.token = ((await call('authenticate', root)) as { token: string }).token;
}
