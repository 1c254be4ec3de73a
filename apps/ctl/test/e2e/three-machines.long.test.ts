// Runs the commands of docs/three-machines.md, as they stand there, on machines with a network of their own.
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Machines, obstacle } from './machines.js';
import { type Ended, runProgram } from './processes.js';

const KEYS = 100_000;
const CTL = fileURLToPath(new URL('../../bin/understudyctl.js', import.meta.url));
const page = readFileSync(new URL('../../../../docs/three-machines.md', import.meta.url), 'utf8');
const blocks = [...page.matchAll(/```sh\n(# on [^`]*)```/g)].map(([, block]) => block as string);
const [voters = '', tryIt = '', add = '', learner = '', promote = '', standby = ''] = blocks;

/** One entry for each key, so that the log is cut and the learner needs a snapshot. */
const FILL = `
  const { Client } = await import('./packages/client/src/index.ts');
  const client = new Client({ endpoints: ['10.0.0.1', '10.0.0.2', '10.0.0.3'] }, { retry: 'at-least-once', timeoutMs: 60000 });
  let next = 0;
  const write = async () => { while (next < ${KEYS}) await client.put('key/' + next++, 'x'.repeat(100)); };
  await Promise.all(Array.from({ length: 500 }, write));
  await client.close();`;

const reason = await obstacle();

describe.skipIf(reason !== undefined)(
  `three machines${reason === undefined ? '' : ` (NOT TESTED: ${reason})`}`,
  { timeout: 600_000 },
  () => {
    let machines: Machines;
    let folder: string;
    const servers = new Map<number, ServerProcess>();

    beforeAll(async () => {
      folder = mkdtempSync(join(tmpdir(), 'three-machines-'));
      machines = await Machines.create(5);
      for (let n = 1; n <= 5; n++) mkdirSync(join(folder, `10.0.0.${n}`));
    }, 60_000);

    afterAll(async () => {
      await Promise.all([...servers.values()].map((server) => server.end('SIGKILL')));
      machines.close();
      rmSync(folder, { recursive: true, force: true });
    });

    /** A shell in the machine's home, with the programs that the page installs. */
    function shellOn(n: number, script: string): string[] {
      const programs = `
      understudy() { exec '${process.execPath}' '${SERVER_BIN}' "$@"; }
      ctl() { '${process.execPath}' '${CTL}' "$@"; }
      scp() { cp "$1" "../\${2%:}/"; }`;
      return [...machines.on(n), 'sh', '-ec', `${programs}\ncd '${folder}/10.0.0.${n}'\n${script}`];
    }

    function attempt(n: number, script: string): Promise<Ended> {
      return runProgram('nsenter', shellOn(n, script));
    }

    async function run(n: number, script: string): Promise<string> {
      const { code, stdout, stderr } = await attempt(n, script);
      expect({ script, code, stderr }).toEqual({ script, code: 0, stderr: '' });
      return stdout;
    }

    async function serve(n: number, script: string): Promise<void> {
      const server = new ServerProcess('nsenter', shellOn(n, script));
      servers.set(n, server);
      server.start();
      await waitUntil(`n${n} is ready`, async () => server.output.includes('ready to serve client requests'));
      expect(server.output).not.toContain('this machine publishes');
    }

    const shown = (n: number, pattern: RegExp) =>
      waitUntil(`the status has ${pattern}`, async () => pattern.test((await attempt(n, 'ctl status')).stdout));

    it('are set up', async () => {
      expect(blocks).toHaveLength(6);
      const own = (n: number): string => voters.replace('name=n1 address=10.0.0.1', `name=n${n} address=10.0.0.${n}`);
      await Promise.all([1, 2, 3].map((n) => serve(n, own(n))));
      expect(await run(1, tryIt)).toMatch(/^OK\nCLUSTER\n/);
    });

    it('get a learner that copies 100,000 keys by a snapshot, and serves other machines', async () => {
      const node = [process.execPath, '--conditions=@understudy/source', '--import=tsx', '--input-type=module'];
      const root = fileURLToPath(new URL('../../../..', import.meta.url));
      const fill = new ServerProcess('nsenter', [...machines.on(1), 'env', `--chdir=${root}`, ...node, '-e', FILL]);
      fill.start();
      expect(await fill.exited(), fill.output).toEqual({ code: 0, signal: null });
      await run(1, add);
      await serve(4, learner);
      await shown(4, /n4 +learner +in sync +0 +10\.0\.0\.4:2379/);
      expect(servers.get(4)?.output).toMatch(/snapshot/);
      const count = 'ctl --endpoints 10.0.0.4:2379 get key/ --prefix --consistency=s --count-only -w json';
      expect(JSON.parse(await run(2, count))).toMatchObject({ count: KEYS });
    });

    it('promote it, and it carries the quorum', async () => {
      expect(await run(1, promote)).toMatch(/^Member \w+ promoted/);
      await shown(1, /4 of 4 voters answer/);
      await servers.get(2)?.end('SIGKILL');
      await shown(4, /3 of 4 voters answer/);
      expect(await run(4, 'ctl put hello again')).toBe('OK\n');
    });

    it('get a standby, on which ctl needs no flag', async () => {
      await serve(5, standby);
      await shown(5, /n5 +\w+ .* 10\.0\.0\.5:2379/);
      expect(await run(5, 'ctl get hello')).toBe('hello\nagain\n');
    });
  },
);
