import { defineState, startReplica } from '@understudy/cluster';

const counter = defineState({
  initial: { count: 0 },
  commands: {
    add(state, amount: number) {
      if (state.count + amount < 0) throw new Error('the count must not be negative');
      state.count += amount;
      return state.count;
    },
  },
});

const peers = [7001, 7002, 7003].map((port) => `http://127.0.0.1:${port}`);
const shared = { peers, secret: 'use your own secret here', state: counter };
const replicas = await Promise.all(peers.map((url, n) => startReplica({ ...shared, url, directory: `data/${n}` })));
for (const replica of replicas) await replica.ready();
for (const replica of replicas) console.log(await replica.propose('add', 5)); // 5, 10, 15
for (const replica of replicas) console.log(await replica.read(({ count }) => count)); // 15, 15, 15
await Promise.all(replicas.map((replica) => replica.stop()));
