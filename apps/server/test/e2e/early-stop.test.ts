// SIGTERM while a server starts, as the first process of a container gets it: without a handler the kernel drops it.
import { execFile } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts, SERVER_BIN, ServerProcess } from '@understudy/testbed';
import { afterAll, describe, expect, it } from 'vitest';

const directory = await mkdtemp(join(tmpdir(), 'early-stop-'));
afterAll(() => rm(directory, { recursive: true, force: true }));

const NEW_PROCESS_1 = ['--user', '--map-root-user', '--pid', '--fork', '--kill-child'];
const obstacle = await promisify(execFile)('unshare', [...NEW_PROCESS_1, 'true'])
  .then(() => null)
  .catch((error: Error) => error.message.trim().split('\n').at(-1) as string);
const title = 'SIGTERM to the first process of a container';

describe.skipIf(obstacle !== null)(obstacle === null ? title : `${title} (NOT TESTED: ${obstacle})`, () => {
  it('ends it while it still asks its peers for the cluster', async () => {
    const [clientPort, peerPort] = (await freePorts(2)) as [number, number];
    // A peer that accepts connections and sends nothing, so that the start lasts until the signal arrives.
    const mute = createServer().listen(0, '127.0.0.1');
    await once(mute, 'listening');
    const peerUrl = `http://127.0.0.1:${peerPort}`;
    const muteUrl = `http://127.0.0.1:${(mute.address() as { port: number }).port}`;
    const server = new ServerProcess('unshare', [
      ...[...NEW_PROCESS_1, process.execPath, SERVER_BIN, '--name=n1', `--data-dir=${directory}/data`],
      ...[`--listen-client-urls=http://127.0.0.1:${clientPort}`, `--listen-peer-urls=${peerUrl}`],
      ...[`--initial-cluster=n1=${peerUrl},n2=${muteUrl}`, '--initial-cluster-state=existing'],
    ]);
    server.start();
    await once(mute, 'connection');
    const first = Number(await readFile(`/proc/${server.pid}/task/${server.pid}/children`, 'utf8'));
    process.kill(first, 'SIGTERM');
    expect(await server.exited()).toEqual({ code: 0, signal: null });
    expect(server.output).toContain('stopping during startup');
    mute.close();
  }, 60_000);
});
