import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { answerAsEmpty, lacks, TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterEach, expect, it } from 'vitest';
import { notifyReady } from '../../src/process/notify-ready.js';
import { createLogger } from '../../src/telemetry/logger.js';

/** Prints what arrives at a socket of datagrams, as systemd has one. */
const RECEIVER = `
import socket, sys
receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
receiver.bind(sys.argv[1])
print("listening", flush=True)
while True: print(receiver.recv(4096).decode().strip(), flush=True)
`;

let cluster: TestCluster | undefined;
let receiver: ChildProcess | undefined;

afterEach(async () => {
  receiver?.kill();
  await cluster?.stop();
});

it.skipIf(lacks('python3', 'systemd-notify'))(
  'a member reports its start to systemd and the log once there is a leader',
  async () => {
    cluster = await TestCluster.prepare({ voters: 2 });
    const socket = join(cluster.directory, 'notify');
    receiver = spawn('python3', ['-c', RECEIVER, socket], { stdio: ['ignore', 'pipe', 'inherit'] });
    const told: string[] = [];
    const lines = createInterface({ input: receiver.stdout as NodeJS.ReadableStream });
    lines.on('line', (line) => told.push(line));
    await once(lines, 'line');
    const [first, second] = cluster.members as [TestMember, TestMember];
    first.process.start([], { NOTIFY_SOCKET: socket });
    const readiness = async (): Promise<string> => (await fetch(`${first.clientUrl}/readyz`)).text();
    const isLeaderless = async (): Promise<boolean> => (await readiness()).includes('NO LEADER');
    await answerAsEmpty(second.peerUrl, () => waitUntil('it serves without a leader', isLeaderless));
    expect(told).toEqual(['listening']);
    expect(first.process.output).not.toContain('ready to serve client requests');
    second.process.start();
    await waitUntil('the message', () => told.length > 1);
    expect(told[1]).toBe('READY=1');
    expect(first.process.output).toContain('ready to serve client requests');
  },
);

it('a process of another user than root says what its unit needs for that', async () => {
  const file = join(mkdtempSync(join(tmpdir(), 'notify-')), 'log');
  const logger = createLogger('n1', 'info', 'json', [file]);
  for (const user of [0, 1000]) notifyReady(logger, { NOTIFY_SOCKET: '/nowhere', PATH: '/nowhere' }, user);
  const lines = (): string[] => readFileSync(file, 'utf8').trimEnd().split('\n');
  await waitUntil('both have failed', () => lines().length === 3);
  expect(lines().filter((line) => line.includes('NotifyAccess=all'))).toHaveLength(1);
  rmSync(dirname(file), { recursive: true });
});
