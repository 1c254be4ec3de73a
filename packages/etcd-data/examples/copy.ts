// Makes a snapshot without users, for a test cluster. FROM is a snapshot or the directory of a stopped member.
import { openEtcdData, writeEtcdSnapshot } from '@understudy/etcd-data';

const [from, to] = process.argv.slice(2);
if (!from || !to) throw new Error('usage: copy FROM TO');

const data = await openEtcdData(from);
try {
  await writeEtcdSnapshot(to, async (add) => {
    for await (const changes of data.history()) await add(changes);
    return { ...data.state, authEnabled: false, users: [], roles: [] };
  });
  console.log(`revision ${data.state.revision}, without ${data.state.users.length} users`); // revision 4, without 2 users
} finally {
  await data.close();
}
