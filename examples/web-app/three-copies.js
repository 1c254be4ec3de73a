// Runs three copies of the app on this machine until Ctrl-C. A copy that ends is started again, with an empty disk.
import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

const APP = fileURLToPath(new URL('app.js', import.meta.url));
const COPIES = [1, 2, 3];
const RESTART_MS = 3000;

/** The argument is the port of the first copy. Resolves with the exit code. */
export async function main([first = '3001']) {
  const portOf = (copy, offset = 0) => String(Number(first) + offset + copy - 1);
  const shared = {
    ...process.env,
    HOST: '127.0.0.1',
    PEERS: COPIES.map((copy) => `127.0.0.1:${portOf(copy, 10)}`).join(','),
    CLUSTER_SECRET: randomBytes(32).toString('base64'),
  };
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => stop.abort());

  /** Resolves with false if the copy has failed by itself, as it does if a port is taken. */
  async function keepRunning(copy) {
    const ports = { PORT: portOf(copy), CLUSTER_PORT: portOf(copy, 10) };
    const env = { ...shared, ...ports, NAME: `copy-${copy}`, CLIENT_URL: `http://127.0.0.1:${portOf(copy, 20)}` };
    while (!stop.signal.aborted) {
      const child = spawn(process.execPath, [APP], { env, stdio: 'inherit' });
      const end = () => child.kill();
      stop.signal.addEventListener('abort', end);
      const [code] = await once(child, 'exit');
      stop.signal.removeEventListener('abort', end);
      if (code && !stop.signal.aborted) {
        stop.abort();
        return false;
      }
      await sleep(RESTART_MS, undefined, { signal: stop.signal }).catch(() => undefined);
    }
    return true;
  }

  console.log(`Sell a ticket at one copy, and see it at another:

  curl -X POST http://127.0.0.1:${portOf(1)}/tickets
  curl http://127.0.0.1:${portOf(2)}/

The console is at http://127.0.0.1:${portOf(1, 20)}/console. Kill a copy to see the others take over; Ctrl-C ends all.
`);
  return (await Promise.all(COPIES.map(keepRunning))).every(Boolean) ? 0 : 1;
}

if (process.argv[1] === fileURLToPath(import.meta.url)) process.exitCode = await main(process.argv.slice(2));
