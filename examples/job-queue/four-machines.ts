// Runs three voters and a standby on this machine until Ctrl-C, with their data in a temporary folder.
// The arguments are four HTTP ports and four cluster ports; missing ones count up from the first.
import { fork } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';

const MACHINES = 4;
const VOTERS = 3;

export async function main(args: readonly string[]): Promise<number> {
  const ports = Array.from({ length: 2 * MACHINES }, (_, at) => Number(args[at] ?? Number(args[0] ?? 4001) + at));
  if (!ports.every((port) => Number.isInteger(port) && port > 0 && port < 65_536)) {
    console.error('usage: npm run example:job-queue -- [FIRST_PORT]');
    return 2;
  }
  const urls = ports.map((port) => `http://127.0.0.1:${port}`);
  const folder = await mkdtemp(join(tmpdir(), 'job-queue-'));
  const shared = {
    ...process.env,
    PEERS: urls.slice(MACHINES, MACHINES + VOTERS).join(),
    CLUSTER_SECRET: randomUUID(),
  };
  const children = urls.slice(MACHINES).map((url, at) => {
    const name = `queue-${at + 1}`;
    const env = { ...shared, NAME: name, DIRECTORY: join(folder, name), CLUSTER_URL: url, PORT: String(ports[at]) };
    const child = fork(new URL('app.js', import.meta.url), { env });
    console.log(`${name}: ${urls[at]}, ${at < VOTERS ? 'voter' : 'standby'}, pid ${child.pid}`);
    // A machine that was killed has no exit code. One that has failed, as when its port is taken, stops the others.
    return child.on('exit', (code) => code && stop());
  });
  function stop(): void {
    for (const child of children) child.kill();
  }
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, stop);
  console.log(`
Add a job at the standby:  curl ${urls[VOTERS]}/jobs -d '{"id": "1", "task": "send mail"}'
See it at a voter:         curl ${urls[1]}/jobs
Kill a voter, and ${urls[VOTERS]}/plan shows how the standby replaces it. Ctrl-C stops all and deletes the data.`);
  const exits = await Promise.all(children.map((child) => once(child, 'exit')));
  await rm(folder, { recursive: true });
  return exits.some(([code]) => code) ? 1 : 0;
}

if (process.argv[1] === import.meta.filename) process.exitCode = await main(process.argv.slice(2));
