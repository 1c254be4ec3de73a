import { existsSync } from 'node:fs';
import { connect } from 'node:net';
import { Client } from '@understudy/client';
import { freePorts, SERVER_BIN, ServerProcess, TestCluster } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

let cluster: TestCluster;
let client: Client;
let url: string;

beforeAll(async () => {
  cluster = await TestCluster.start({ voters: 1 });
  url = cluster.endpoints[0] as string;
  client = new Client({ endpoints: cluster.endpoints }, { timeoutMs: 20_000 });
  await client.put('kept', 'as it was');
}, 180_000);

afterAll(async () => {
  await client.close();
  await cluster.stop();
});

/** Runs the server with flags that it must refuse; resolves with what it said. */
async function refusedStart(flags: readonly string[]): Promise<string> {
  const server = new ServerProcess(process.execPath, [SERVER_BIN, ...flags]);
  server.start();
  const exit = await server.exited();
  expect(exit.code).toBe(1);
  return server.output;
}

async function freshFlags(name: string): Promise<string[]> {
  const [clientPort, peerPort] = await freePorts(2);
  return [
    `--name=${name}`,
    `--listen-client-urls=http://127.0.0.1:${clientPort}`,
    `--listen-peer-urls=http://127.0.0.1:${peerPort}`,
  ];
}

describe('bad input gets an error of its own and changes nothing', { timeout: 180_000 }, () => {
  it('at start: an unknown flag', async () => {
    expect(await refusedStart(['--no-such-flag'])).toBe(
      "understudy: unknown option '--no-such-flag' (see understudy help)",
    );
  });

  it('at start: a port in use', async () => {
    const flags = await freshFlags('x');
    const said = await refusedStart([
      ...flags,
      `--listen-client-urls=${url}`,
      `--data-dir=${cluster.directory}/unused`,
    ]);
    expect(said).toContain(`--listen-client-urls: cannot listen on ${url}: the port is in use`);
  });

  it('at start: a policy that may not be, before there is a data directory', async () => {
    const dataDir = `${cluster.directory}/never-made`;
    const said = await refusedStart([...(await freshFlags('x')), `--data-dir=${dataDir}`, '--policy=activeSize=10']);
    expect(said).toBe('understudy: --policy: activeSize must be an integer from 1 to 9, not 10');
    expect(existsSync(dataDir)).toBe(false);
  });

  it('at start: a data directory in use by another process', async () => {
    const { dataDir, process: server } = cluster.member('n1');
    const said = await refusedStart([...(await freshFlags('n1')), `--data-dir=${dataDir}`]);
    expect(said).toContain('is in use');
    expect(said).toContain(String(server.pid));
  });

  it('garbage and HTTP/2 on the client port, garbage on the peer port', async () => {
    expect(await rawHttp(url, '\x00\x01garbage\r\n\r\n')).toBe('');
    expect(await rawHttp(url, 'garbage HTTP/1.1\r\n\r\n')).toMatch(/^HTTP\/1.1 400/);
    await rawHttp(url, `PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n${'\xff'.repeat(100)}`);
    await rawHttp(cluster.member('n1').peerUrl, '\x00\xff\xfe\r\n\r\n');
    expect(
      await rawHttp(cluster.member('n1').peerUrl, 'GET /v3/kv HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n'),
    ).toMatch(/^HTTP\/1.1 404/);
    expect((await client.get('kept')).kv?.text()).toBe('as it was');
  });

  /** Sends bytes and resolves with everything that was received before the server closed. */
  function rawHttp(target: string, text: string): Promise<string> {
    const { hostname, port } = new URL(target);
    return new Promise((resolve, reject) => {
      let said = '';
      const socket = connect({ host: hostname, port: Number(port) }, () => socket.write(Buffer.from(text, 'latin1')));
      socket.setEncoding('latin1');
      socket.setTimeout(10_000, () => socket.destroy(new Error('the server neither answered nor closed')));
      socket.on('data', (chunk: string) => {
        said += chunk;
        if (/^HTTP\/1.1 [45]/.test(said)) socket.end();
      });
      socket.on('close', () => resolve(said));
      socket.on('error', reject);
    });
  }
});
