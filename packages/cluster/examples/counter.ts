import { type LoggedCommand, startReplica } from '@understudy/cluster';

class Counter {
  count = 0;
  apply = ({ data }: LoggedCommand) => (this.count += data[0] ?? 0);
  serialize = () => Buffer.from(String(this.count));
  restore = (bytes: Uint8Array) => (this.count = Number(Buffer.from(bytes).toString()));
}

const peers = [7001, 7002, 7003].map((port) => `http://127.0.0.1:${port}`);
const shared = { peers, secret: 'use your own secret here', state: () => new Counter() };
const replicas = await Promise.all(peers.map((url, n) => startReplica({ ...shared, url, directory: `data/${n}` })));
for (const replica of replicas) await replica.ready();
for (const replica of replicas) console.log(await replica.propose(Uint8Array.of(5))); // 5, 10, 15
for (const replica of replicas) console.log(await replica.read(({ count }) => count)); // 15, 15, 15
await Promise.all(replicas.map((replica) => replica.stop()));
