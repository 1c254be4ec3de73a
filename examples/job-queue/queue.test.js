import { test } from "node:test";
import { databaseCases } from "@understudy/cluster/testing";
import { Queue } from "./queue.js";
const lifeOf = (id) => [
  { kind: "add", id, task: "send mail" },
  { kind: "take", nowMs: 0 },
  { kind: "finish", id }
];
const harness = {
  open: (directory) => new Queue(directory),
  command: (n) => Buffer.from(JSON.stringify(lifeOf(`job-${Math.ceil(n / 3)}`)[(n - 1) % 3])),
  read: (queue) => queue.list()
};
for (const { title, run } of databaseCases) test(title, () => run(harness));
