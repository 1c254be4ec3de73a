import { randomUUID } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { startCounter } from './counter.js';

const urls = [23811, 23812, 23813].map((port) => `http://127.0.0.1:${port}`);
const secret = randomUUID();
const counters = await Promise.all([1, 2, 3].map((id) => startCounter(id, urls, `data/${id}`, secret)));
while (counters.some(({ node }) => node.leader === 0)) await setTimeout(100);
for (const counter of counters) console.log(await counter.add(5)); // 5, 10, 15
console.log(await Promise.all(counters.map((counter) => counter.read()))); // [ 15, 15, 15 ]
await Promise.all(counters.map((counter) => counter.stop()));
