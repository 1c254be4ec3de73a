/** The unit of `deploy/`, and servers with its environment file. A socket of the test takes the place of systemd's. */

import { spawnSync } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseEnv } from 'node:util';
import { lacks, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { childOf } from '../../src/children.js';
import { deployPath, deployText } from '../../src/deploy-files.js';

const CTL = deployPath('../apps/ctl/bin/understudyctl.js');

const RECEIVER = `
import socket, sys
receiver = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
receiver.bind(sys.argv[1])
print("listening", flush=True)
while True: print(receiver.recv(4096).decode().strip(), flush=True)
`;

it.skipIf(lacks('systemd-analyze'))('systemd has nothing to say about the unit', () => {
  const verify = ['verify', '--man=no', deployPath('systemd/understudy.service')];
  const { status, stdout, stderr } = spawnSync('systemd-analyze', verify, { encoding: 'utf8' });
  // A misspelt value is only printed.
  expect({ status, output: stdout + stderr }).toEqual({ status: 0, output: '' });
});

describe.skipIf(lacks('python3', 'systemd-notify'))('with a notify socket', () => {
  let directory: string;
  let processes: ServerProcess[];

  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'systemd-'));
    processes = [];
  });

  afterEach(async () => {
    await Promise.all(processes.filter(({ running }) => running).map((one) => one.end('SIGKILL')));
    rmSync(directory, { recursive: true });
  });

  function start(command: string, args: readonly string[], env: Record<string, string> = {}): ServerProcess {
    const started = new ServerProcess(command, args);
    processes.push(started);
    started.start([], env);
    return started;
  }

  /** The folder's ports are fixed, so the machines get loopback addresses of their own. */
  const network = `127.${randomInt(1, 255)}.${randomInt(255)}`;

  function environmentOf(n: number): Record<string, string> {
    return {
      ...parseEnv(deployText('systemd/understudy.env').replace('=/etc/understudy', `=${directory}`)),
      UNDERSTUDY_NAME: `n${n}`,
      UNDERSTUDY_INITIAL_ADVERTISE_PEER_URLS: `https://${network}.${n}:2380`,
      UNDERSTUDY_DATA_DIR: join(directory, `n${n}`),
    };
  }

  it('a server reports its start, and feeds the watchdog while its event loop turns, also without a quorum', async () => {
    const machines = [1, 2, 3].map((n) => `${network}.${n}`).join();
    await start(process.execPath, [CTL, 'init', join(directory, 'cluster'), '--machines', machines]).exited();
    const socket = join(directory, 'notify');
    const receiver = start('python3', ['-c', RECEIVER, socket]);
    await waitUntil('the socket', () => receiver.output === 'listening');
    const count = (message: string): number => receiver.output.split('\n').filter((line) => line === message).length;
    const fed = (): Promise<boolean> => {
      const before = count('WATCHDOG=1');
      return waitUntil('two more messages', () => count('WATCHDOG=1') >= before + 2);
    };

    const watched = { ...environmentOf(1), NOTIFY_SOCKET: socket, WATCHDOG_USEC: '1000000' };
    const server = start('sh', ['-c', 'WATCHDOG_PID=$$ exec "$0" "$1"', process.execPath, SERVER_BIN], watched);
    const others = [2, 3].map((n) => start(process.execPath, [SERVER_BIN], environmentOf(n)));
    await start(process.execPath, [CTL, '--cluster-dir', join(directory, 'cluster'), 'bootstrap']).exited();
    await waitUntil('the start is reported', () => count('READY=1') === 1);
    await fed();
    // The log names a variable that belongs to no flag.
    expect(Object.keys(watched).filter((name) => server.output.includes(`"${name}"`))).toEqual([]);

    await Promise.all(others.map((other) => other.end('SIGKILL')));
    const readiness = async (): Promise<string> => (await fetch(`http://${network}.1:2381/readyz`)).text();
    await waitUntil('the leader is lost', async () => (await readiness()).includes('NO LEADER'));
    await fed();

    server.signal('SIGSTOP');
    let before = -1;
    const isSilent = (): boolean => {
      const last = before;
      before = count('WATCHDOG=1');
      return before === last;
    };
    await waitUntil('a period without a message', isSilent, undefined, 1000);
    server.signal('SIGCONT');
    await fed();

    // The shell that sends the messages is replaced.
    process.kill(await childOf(server.pid), 'SIGKILL');
    await fed();
    expect(await server.end('SIGTERM')).toEqual({ code: 0, signal: null });
  });
});
