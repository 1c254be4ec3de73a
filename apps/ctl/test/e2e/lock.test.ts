// The processes under `ctl lock`, with a real server.
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { Client } from '@understudy/client';
import { expectEventually, lacks, TestCluster } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { runningProcesses } from '../../src/lock/process-table.js';
import { runCtl, startCtl, startCtlOnTerminal } from './processes.js';

const START_MS = 60_000;
/** Prints its pid, and ends by itself if a test fails. */
const WORKER = `sh -c 'echo "pid $$"; exec sleep 100'`;
const DEAF_WORKER = `sh -c 'trap "" TERM; echo "pid $$"; exec sleep 100'`;
/** Survives SIGINT, and ends at the first line of input. */
const PROMPT = `
  let count = 0;
  process.on("SIGINT", () => console.log("cancelled " + ++count));
  process.stdin.once("data", () => process.exit(7));
  console.log("ready");
`;

describe.skipIf(process.platform !== 'linux')('a program under a lock', { timeout: START_MS, tags: ['slow'] }, () => {
  let cluster: TestCluster;
  let client: Client;
  let ctl: ChildProcess;
  let output = '';
  let name = 0;
  beforeAll(async () => {
    cluster = await TestCluster.start({ voters: 1 });
    client = new Client({ endpoints: cluster.endpoints });
  }, START_MS);
  afterEach(() => {
    ctl?.kill('SIGKILL');
    for (const pid of running()) process.kill(pid, 'SIGKILL');
  });
  afterAll(async () => {
    await client?.close();
    await cluster?.stop();
  });

  const pids = () => [...output.matchAll(/pid (\d+)/g)].map(([, pid]) => Number(pid));
  const running = () => runningProcesses().flatMap(({ pid }) => (pids().includes(pid) ? pid : []));
  const isHeld = async () => (await client.getAll(`${name}/`)).count === 1;
  const prints = (text: string) => expectEventually(`it prints ${text}`, () => output.includes(text), START_MS);
  const workers = (count: number) => expectEventually('the workers run', () => pids().length === count, START_MS);
  const allEnd = () => expectEventually('all processes end', () => running().length === 0, 10_000);

  /** Resolves with the exit code. */
  async function lock(script: string, start = startCtl): Promise<number | null> {
    name += 1;
    output = '';
    ctl = start([`--endpoints=${cluster.endpoints.join()}`, 'lock', `${name}`, '--', 'sh', '-c', script]);
    for (const stream of [ctl.stdout, ctl.stderr]) stream?.on('data', (chunk) => (output += chunk));
    return (await once(ctl, 'close'))[0];
  }

  it('ends with all descendants when the lock is lost, also those that hide or ignore SIGTERM', async () => {
    const ended = lock(`(setsid ${DEAF_WORKER} &); env -i ${DEAF_WORKER} & ${WORKER}; echo next step`);
    await workers(3);
    await client.delete({ prefix: `${name}/` });
    expect(await ended).toBe(5);
    await allEnd();
    expect(output).toContain('The lock is lost. Stopping sh');
    expect(output).not.toContain('next step');
  });

  it.each(['SIGTERM', 'SIGHUP'] as const)('holds the lock after %s until the last descendant ends', async (signal) => {
    const ended = lock(`(${WORKER} &); sh -c 'trap "" TERM; echo "pid $$"; exec sleep 100 >&- 2>&-'; echo next step`);
    await workers(2);
    ctl.kill(signal);
    await expectEventually('one worker ends', () => running().length === 1, START_MS);
    const rival = client.lock(`${name}`, { signal: AbortSignal.timeout(1000) });
    await expect(rival).rejects.toMatchObject({ code: 'CANCELLED' });
    process.kill(running()[0] as number, 'SIGKILL');
    expect(await ended).toBe(143);
    expect(await isHeld()).toBe(false);
  });

  it('ends with all descendants if the tool is killed', async () => {
    void lock(`(setsid ${DEAF_WORKER} &); ${DEAF_WORKER}; echo next step`);
    await workers(2);
    ctl.kill('SIGKILL');
    await allEnd();
  });

  it('may start a daemon that outlasts it', async () => {
    expect(await lock('sleep 100 >&- 2>&- & echo "pid $!"')).toBe(0);
    expect(await isHeld()).toBe(false);
    expect(running()).toHaveLength(1);
  });

  it.skipIf(lacks('script'))('reads from the terminal, and ends with its descendants at Ctrl-C', async () => {
    const ended = lock(`echo ready; read -r word </dev/tty; echo "got $word"; ${WORKER} & wait`, startCtlOnTerminal);
    await prints('ready');
    ctl.stdin?.write('hello\n');
    await prints('got hello');
    await workers(1);
    ctl.stdin?.write('\x03');
    await ended;
    expect(running()).toEqual([]);
    expect(await isHeld()).toBe(false);
  });

  it('fails with a plain message if it does not exist', async () => {
    const { code, stderr } = await runCtl([`--endpoints=${cluster.endpoints.join()}`, 'lock', 'l', '--', 'ls | wc']);
    expect({ code, stderr }).toEqual({ code: 1, stderr: 'Error: the program "ls | wc" was not found\n' });
  });

  it('is stopped if nobody reads its output, and the lock is released', async () => {
    const ended = lock('exec yes');
    await prints('y');
    ctl.stdout?.destroy();
    expect(await ended).toBe(141);
    expect(await isHeld()).toBe(false);
  });

  it.skipIf(lacks('script'))('writes to the terminal itself', async () => {
    expect(await lock('test -t 1 && test -t 2', startCtlOnTerminal)).toBe(0);
  });

  it.skipIf(lacks('script'))('may handle Ctrl-C and go on, as a database prompt does', async () => {
    const ended = lock(`exec ${process.execPath} -e '${PROMPT}'`, startCtlOnTerminal);
    await prints('ready');
    for (const count of [1, 2, 3]) {
      ctl.stdin?.write('\x03');
      await prints(`cancelled ${count}`);
    }
    expect(await isHeld()).toBe(true);
    ctl.stdin?.write('quit\n');
    expect(await ended).toBe(7);
  });

  it.skipIf(lacks('script'))('is stopped on a terminal by a SIGINT that only the tool gets', async () => {
    expect(await lock('kill -INT $PPID; exec sleep 100', startCtlOnTerminal)).toBe(143);
  });

  it.skipIf(lacks('script'))('may be a shell, in which Ctrl-C ends only the current command', async () => {
    const ended = lock('exec bash --norc -i', startCtlOnTerminal);
    ctl.stdin?.write(`${WORKER}\n`);
    await workers(1);
    ctl.stdin?.write('\x03');
    await allEnd();
    expect(await isHeld()).toBe(true);
    ctl.stdin?.write('exit 7\n');
    expect(await ended).toBe(7);
  });
});
