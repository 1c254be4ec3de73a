import { openEtcdData, writeEtcdSnapshot } from '@understudy/etcd-data';

/** Makes a snapshot without users, for a test cluster. `from` is a snapshot or the directory of a stopped member. */
export async function example(from: string, to: string): Promise<string> {
  const data = await openEtcdData(from);
  try {
    await writeEtcdSnapshot(to, async (add) => {
      for await (const changes of data.history()) await add(changes);
      return { ...data.state, authEnabled: false, users: [], roles: [] };
    });
    return `revision ${data.state.revision}, without ${data.state.users.length} users`;
  } finally {
    await data.close();
  }
}
