// More clients than file descriptors: the connections are refused, and the server continues to run.
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client } from '@understudy/client';
import { freePorts, SERVER_BIN, ServerProcess, TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, describe, expect, it } from 'vitest';

const directory = await mkdtemp(join(tmpdir(), 'descriptors-'));
afterAll(() => rm(directory, { recursive: true, force: true }));

describe.skipIf(process.platform === 'win32').each(['member', 'standby'])('a %s with 300 file descriptors', (role) => {
  it('refuses the excess of 1,200 connections, and continues to write', {
    tags: role === 'member' ? [] : ['slow'],
  }, async ({ onTestFinished }) => {
    const [clientPort, peerPort] = (await freePorts(2)) as [number, number];
    const flags = [
      `--listen-client-urls=http://127.0.0.1:${clientPort}`,
      `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
      `--data-dir=${join(directory, role)}`,
    ];
    if (role === 'standby') {
      const cluster = await TestCluster.start({ voters: 1 });
      onTestFinished(() => cluster.stop());
      flags.push(`--join=${cluster.endpoints}`);
    }
    const server = new ServerProcess('sh', [
      ...['-c', 'ulimit -n 300; exec "$@"', 'sh', process.execPath, SERVER_BIN],
      ...flags,
    ]);
    server.start();
    onTestFinished(() => server.stop());
    await server.answers(`http://127.0.0.1:${clientPort}/health`);
    const client = new Client({ endpoints: [`127.0.0.1:${clientPort}`] }, { timeoutMs: 20_000, followLeader: false });
    await client.put('first', 'x');

    let refused = 0;
    const crowd = Array.from({ length: 1200 }, (): Socket => {
      const socket = connect(clientPort, '127.0.0.1');
      socket.on('error', () => undefined);
      socket.once('close', () => {
        refused += 1;
      });
      return socket.resume();
    });
    await waitUntil('connections are refused', () => refused > 900);
    // Enough for many files of the log and of the state.
    const value = 'v'.repeat(250_000);
    for (let index = 0; index < 60; index += 1) await client.put(`key/${index}`, value);
    expect(server.output.match(/file descriptors run out/g)).toHaveLength(1);

    for (const socket of crowd) socket.destroy();
    await client.close();
    expect(await server.end('SIGTERM')).toEqual({ code: 0, signal: null });
  });
});
