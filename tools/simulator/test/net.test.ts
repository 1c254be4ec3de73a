/** The network between machines: what becomes of lost packets, how dials end, and that Node's HTTP runs on it. */
import { createServer, type IncomingMessage, request } from 'node:http';
import { createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { beforeEach, expect, test } from 'vitest';
import { Net } from '../src/machines/net/net.js';
import type { VirtualSocket } from '../src/machines/net/virtual-socket.js';
import { advance, onVirtualTime } from '../src/machines/virtual-globals.js';
import { VirtualProcess } from '../src/machines/virtual-process.js';
import { Random } from '../src/random.js';
import { VirtualClock } from '../src/virtual-clock.js';

const PORT = 2380;

let clock: VirtualClock;
let net: Net;
let caller: VirtualProcess;
let host: VirtualProcess;
let received: string[];

beforeEach(() => {
  clock = new VirtualClock();
  net = new Net(clock, Random.of(1, 'net'));
  [caller, host, received] = [new VirtualProcess('m1'), new VirtualProcess('m2'), []];
  net.place('m1', 'm1');
  net.place('m2', 'm2');
});

const virtually = (run: () => Promise<void>): Promise<void> => onVirtualTime(clock, Random.of(1, 'test'), run);

const pass = (ms: number): Promise<void> => advance(clock, clock.now + ms);

/** Takes note of what arrives. */
function noting(): Server {
  return createTcpServer((socket: Socket) => {
    socket.on('data', (bytes) => received.push(bytes.toString()));
    socket.on('close', () => received.push('closed'));
  });
}

function dial(): VirtualSocket {
  const socket = net.connect(caller, { host: 'm2', port: PORT });
  socket.on('error', ({ code }: NodeJS.ErrnoException) => received.push(String(code)));
  return socket;
}

test('what was lost arrives after the silence, in order, and so does the end of the connection', async () => {
  await virtually(async () => {
    net.listen(host, PORT, noting());
    const socket = dial();
    await pass(100);
    net.silence('m1', 'm2');
    for (const word of ['one', 'two']) socket.write(word);
    await pass(60_000);
    expect(received).toEqual([]);
    net.heal();
    socket.end('three');
    await pass(1_000);
    expect(received).toEqual(['one', 'two', 'three', 'closed']);
  });
});

test('a process that ends closes its connections; a host without power does so when it is back', async () => {
  await virtually(async () => {
    net.listen(host, PORT, noting());
    dial();
    await pass(100);
    caller.end();
    net.unplug('m1');
    await pass(60_000);
    expect(received).toEqual([]);
    net.place('m1', 'm1');
    await pass(100);
    expect(received).toEqual(['closed']);
  });
});

test('a dial distinguishes a closed port from silence and from a host without descriptors', async () => {
  await virtually(async () => {
    net.listen(host, PORT, noting());
    const failure = async (ms = 100): Promise<string | undefined> => {
      dial();
      await pass(ms);
      return received.pop();
    };
    net.exhaust('m2');
    expect(await failure()).toBe('ECONNRESET');
    net.relieve('m2');
    net.exhaust('m1');
    expect(await failure()).toBe('EMFILE');
    net.relieve('m1');
    host.end();
    expect(await failure()).toBe('ECONNREFUSED');
    net.unplug('m2');
    expect(['ETIMEDOUT', 'EHOSTUNREACH']).toContain(await failure(127_000));
  });
});

test('a process that stands still does later what came meanwhile', async () => {
  await virtually(async () => {
    net.listen(host, PORT, noting());
    const socket = dial();
    await pass(100);
    host.pause();
    socket.write('word');
    await pass(1_000);
    expect(received).toEqual([]);
    host.resume((work) => clock.after(0, work));
    await pass(1);
    expect(received).toEqual(['word']);
  });
});

test('a request of HTTP is answered, and a server that listens no more refuses the next one', async () => {
  await virtually(async () => {
    const server = createServer((_request, response) => response.end('answer'));
    net.listen(host, PORT, server);
    const ask = async (): Promise<void> => {
      const take = (response: IncomingMessage): void => {
        response.on('data', (bytes: Buffer) => received.push(bytes.toString()));
      };
      const createConnection = (options: object): VirtualSocket => net.connect(caller, options as never);
      const asked = request({ host: 'm2', port: PORT, createConnection }, take);
      asked.on('error', ({ code }: NodeJS.ErrnoException) => received.push(String(code)));
      asked.end();
      await pass(100);
    };
    await ask();
    server.close();
    await pass(1);
    await ask();
    expect(received).toEqual(['answer', 'ECONNREFUSED']);
  });
});
