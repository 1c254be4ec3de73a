import { createInterface } from 'node:readline';
import { defineState, startReplica } from '@understudy/cluster';

// Every member has a copy of the state, and applies the same commands to it in the same order.
const counter = defineState({
  initial: { count: 0 },
  commands: {
    add(state, amount: number) {
      if (!Number.isSafeInteger(amount)) throw new Error('the amount must be a whole number');
      state.count += amount;
      return state.count;
    },
  },
});

const port = process.argv[2];
const replica = await startReplica({
  state: counter,
  url: `http://127.0.0.1:${port}`,
  directory: `data/${port}`,
  peers: ['http://127.0.0.1:7001', 'http://127.0.0.1:7002', 'http://127.0.0.1:7003'],
  secret: 'use your own secret here',
});
process.on('SIGTERM', () => replica.stop().then(() => process.exit()));
await replica.ready();

console.log('Type a number to add it, or "get".');
for await (const line of createInterface({ input: process.stdin })) {
  try {
    if (line === 'get') console.log(`the count is ${await replica.read((state) => state.count)}`);
    else console.log(`the count is now ${await replica.propose('add', Number(line))}`);
  } catch (error) {
    console.log(String(error));
  }
}
await replica.stop();
