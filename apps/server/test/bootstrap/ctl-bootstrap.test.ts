// `ctl bootstrap` at servers in this process. `reinstalls.long.test.ts` of `ctl` has whole machines.
import { randomInt } from 'node:crypto';
import { appendFileSync, mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fetchAnswer } from '@understudy/cluster/internal/peers';
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { ctl } from '../../../ctl/test/ctl-output.js';
import type { RunningServer } from '../../src/running-server.js';
import type { StartOptions } from '../../src/start-options.js';
import { startServer } from '../../src/start-server.js';
import { HAS_OWN_HOST } from '../security/secured-cluster.js';

const SLOW = { tags: ['slow'] };

describe.runIf(HAS_OWN_HOST)('ctl bootstrap', () => {
  const servers = new Map<number, RunningServer>();
  let root: string;
  let folder: string;
  let network: string;

  const run = (...args: string[]): Promise<string> => ctl(`--cluster-dir=${folder}`, ...args);
  const set = (line: string): void => appendFileSync(join(folder, 'understudy.yaml'), `${line}\n`);

  async function init(machines: readonly number[], ...flags: string[]): Promise<void> {
    await ctl('init', folder, `--machines=${machines.map((n) => `${network}.${n}`)}`, ...flags);
  }

  async function start(n: number, options: StartOptions = { dataDir: join(root, `n${n}`) }): Promise<RunningServer> {
    const server = await startServer({
      name: `n${n}`,
      clusterDir: folder,
      listenPeerUrls: [`https://${network}.${n}:2380`],
      listenClientUrls: [`https://${network}.${n}:2379`],
      logLevel: 'silent',
      ballastBytes: 0,
      bcryptCost: 4,
      ...options,
    });
    servers.set(n, server);
    return server;
  }

  async function reinstall(...machines: number[]): Promise<void> {
    await Promise.all(machines.map((n) => servers.get(n)?.stop()));
    for (const n of machines) rmSync(join(root, `n${n}`), { recursive: true });
    for (const n of machines) await start(n);
  }

  /** A cluster of n1 with a backup of one key, whose disk is then lost. */
  async function loseBackedUpCluster(...settings: string[]): Promise<void> {
    mkdirSync(join(root, 'backups'));
    await init([1], `--backup-url=file://${root}/backups/prod`);
    for (const line of settings) set(line);
    await start(1);
    await run('bootstrap');
    await run('put', 'hello', 'world');
    await expect.poll(() => run('backup', 'now').catch(String)).toContain('has uploaded');
    await reinstall(1);
  }

  beforeEach(() => {
    root = mkdtempSync(join(tmpdir(), 'ctl-bootstrap-'));
    folder = join(root, 'cluster');
    network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
  });
  afterEach(async () => {
    await Promise.all([...servers.values()].map((server) => server.stop()));
    servers.clear();
    rmSync(root, { recursive: true });
  });

  it('waits for a late machine, creates one cluster if it runs on all at once, and then changes nothing', async () => {
    await init([1, 2, 3]);
    for (const n of [1, 2]) await start(n);
    await expect.poll(() => servers.get(1)?.whyNotReady()).toContain(`ctl --cluster-dir ${folder} bootstrap`);
    await expect(run('bootstrap', '--wait=500ms')).rejects.toThrow(
      /\.3:2379: waiting for its answer: no server runs there\n.*in 500ms/,
    );

    const playbook = Promise.all([run('bootstrap'), run('bootstrap'), run('bootstrap')]);
    await start(3);
    for (const output of await playbook) expect(output).toMatch(/The cluster has started.*3 of 3 voters answer/s);
    await run('put', 'hello', 'world');
    for (const flags of [[], ['--start-over']]) expect(await run('bootstrap', ...flags)).toMatch(/^The cluster runs/);
    expect(await run('get', 'hello')).toBe('hello\nworld\n');
  });

  it.each([
    ['needs client certificates', ['--kubernetes'], ''],
    ['awaits a migration', [], 'await-migration: true'],
  ])('creates a cluster that %s', SLOW, async (_, flags, line) => {
    await init([1], ...flags);
    set(line);
    await start(1);
    expect(await run('bootstrap')).toMatch(/The cluster has started\.\nCLUSTER/);
  });

  it("is refused without the key of the folder's CA", async () => {
    await init([1]);
    const server = await start(1);
    const dial = { tls: { ca: readFileSync(join(folder, 'ca.crt'), 'utf8') }, connect: undefined };
    const post = (body: string) => fetchAnswer(`https://${network}.1:2379/bootstrap`, { dial, timeoutMs: 5000, body });
    for (const proof of ['', '0'.repeat(64), 'ä'.repeat(64)]) {
      const { json } = await post(JSON.stringify({ intent: 'start-over', proof }));
      expect(json).toEqual({ state: 'unproven', challenge: expect.any(String) });
    }
    for (const body of ['', 'null', '{"intent":"start-over"}']) expect((await post(body)).status).toBe(400);

    const other = join(root, 'other');
    await ctl('init', other, `--machines=${network}.1`);
    const attempt = (...flags: string[]) => ctl(`--cluster-dir=${other}`, 'bootstrap', '--start-over', ...flags);
    await expect(attempt('--wait=1s')).rejects.toThrow("it runs from another cluster's folder");
    await expect(attempt('--wait=1s', `--cacert=${folder}/ca.crt`)).rejects.toThrow('its folder has another ca.key');
    expect(await server.whyNotReady()).toContain('this machine is empty');
  });

  it('refuses beside backups, and starts over with the flag that it prints', SLOW, async () => {
    await loseBackedUpCluster();
    await expect(run('bootstrap')).rejects.toThrow(
      /prod.* has backups.*"ctl backup restore".*bootstrap --start-over\n$/s,
    );
    await run('bootstrap', '--start-over');
    expect(await run('get', 'hello')).toBe('');
  });

  it('is needed with backup-restore only for the first, empty start', SLOW, async () => {
    await loseBackedUpCluster('backup-restore: if-any');
    await servers.get(1)?.joined;
    await expect.poll(() => run('get', 'hello').catch(String)).toBe('hello\nworld\n');
  });

  it('refuses while an unlisted standby remembers the cluster', SLOW, async () => {
    await init([1]);
    await start(1);
    await run('bootstrap');
    await (await start(2)).joined;
    await reinstall(1);
    await expect(run('bootstrap')).rejects.toThrow(/the standby n2 at .* remembers cluster.*--start-over\n$/s);
  });

  it('refuses if a listed machine has a cluster without a quorum, also with --start-over', SLOW, async () => {
    await init([1, 2, 3]);
    for (const n of [1, 2, 3]) await start(n);
    await run('bootstrap');
    await reinstall(2, 3);
    await expect.poll(() => servers.get(1)?.whyNotReady()).toContain('no leader');
    await expect(run('bootstrap', '--start-over')).rejects.toThrow(
      /belongs to cluster.*"ctl recover".*move their data/s,
    );
  });

  it(
    'is not reached by a server whose new name hides its data, while servers may share a directory',
    SLOW,
    async () => {
      const cwd = vi.spyOn(process, 'cwd').mockReturnValue(root);
      onTestFinished(() => cwd.mockRestore());
      await init([1]);
      await start(1, {});
      await run('bootstrap');
      for (const n of [2, 3]) await (await start(n, {})).joined;
      await servers.get(1)?.stop();
      await expect(start(1, { name: 'n1.example.internal' })).rejects.toThrow(`give dataDir ${root}/n1.understudy.`);
      await (await start(1, { name: 'n1.example.internal', dataDir: join(root, 'n1.understudy') })).joined;

      // The directories of another folder do not count.
      await Promise.all([...servers.values()].map((server) => server.stop()));
      rmSync(folder, { recursive: true });
      await init([1]);
      expect(await (await start(1, { name: 'new' })).whyNotReady()).not.toBeNull();
    },
  );
});
