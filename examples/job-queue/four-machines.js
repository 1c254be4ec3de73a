// Runs three voters and a standby on this machine until Ctrl-C, with their data in a temporary folder.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

const APP = fileURLToPath(new URL('app.js', import.meta.url));
const MACHINES = 4;
const VOTERS = 3;

const urlOf = (port) => `http://127.0.0.1:${port}`;

/** The arguments are four HTTP ports and four cluster ports; missing ones count up from the first. Resolves with the exit code. */
export async function main(args) {
  const ports = Array.from({ length: 2 * MACHINES }, (_, at) => Number(args[at] ?? Number(args[0] ?? 4001) + at));
  if (!ports.every((port) => Number.isInteger(port) && port > 0 && port < 65_536)) {
    console.error('usage: npm run example:job-queue -- [FIRST_PORT]');
    return 2;
  }
  const urls = ports.slice(MACHINES).map(urlOf);
  const folder = await mkdtemp(join(tmpdir(), 'job-queue-'));
  const shared = {
    ...process.env,
    PEERS: urls.slice(0, VOTERS).join(),
    CLUSTER_SECRET: randomBytes(32).toString('base64'),
  };
  const children = urls.map((url, at) => {
    const name = `queue-${at + 1}`;
    const env = { ...shared, NAME: name, DIRECTORY: join(folder, name), CLUSTER_URL: url, PORT: ports[at] };
    const child = spawn(process.execPath, [APP], { env, stdio: 'inherit' });
    console.log(`${name}: ${urlOf(ports[at])}, ${at < VOTERS ? 'voter' : 'standby'}, pid ${child.pid}`);
    return child;
  });
  const stop = () => {
    for (const child of children) child.kill();
  };
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, stop);
  // A machine that was killed has no exit code. One that has failed, as when its port is taken, stops the others.
  for (const child of children) child.on('exit', (code) => code && stop());

  console.log(`
Add a job at the standby, and see it at a voter:

  curl ${urlOf(ports[VOTERS])}/jobs -d '{"id": "1", "task": "send mail"}'
  curl ${urlOf(ports[1])}/jobs

Kill a voter, and ${urlOf(ports[VOTERS])}/plan shows how the standby replaces it. Ctrl-C stops all and deletes the data.
`);
  const exits = await Promise.all(children.map((child) => once(child, 'exit')));
  await rm(folder, { recursive: true });
  return exits.some(([code]) => code) ? 1 : 0;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.exitCode = await main(process.argv.slice(2));
