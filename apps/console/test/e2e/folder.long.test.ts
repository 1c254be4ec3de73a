// A cluster as the manual deploys it: from the folder of `ctl init`, with TLS and a login. Its tokens expire quickly.
import { execFile } from 'node:child_process';
import { randomInt } from 'node:crypto';
import { appendFile, mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { lacks, SERVER_BIN, ServerProcess, waitUntil } from '@understudy/testbed';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { Browser, inspect, logIn } from './browser.js';
import { CTL_BIN, runCommandOf } from './commands.js';
import { condition, headline, onRung } from './zoned-cluster.js';

const SETTINGS = 'auth-token-ttl: 2\nbcrypt-cost: 4\nballast-bytes: 0\n';

// The ports are fixed, so each machine has an address of its own. Only Linux has those on loopback.
describe.skipIf(process.platform !== 'linux' || lacks('chromium'))(
  'a cluster from a folder',
  { timeout: 300_000 },
  () => {
    const network = `127.${randomInt(1, 255)}.${randomInt(255)}`;
    const servers = new Map<string, ServerProcess>();
    let root: string;
    let password: string;
    let browser: Browser;
    let page: Page;

    const urlOf = (name: string, port = 2379): string => `https://${network}.${name.slice(1)}:${port}`;
    const button = (name: string) => page.getByRole('button', { name, exact: true });
    const link = (name: string) => page.getByRole('link', { name, exact: true }).first();
    const see = (text: string) => page.getByText(text).filter({ visible: true }).first().waitFor();
    const confirm = async (name: string): Promise<void> => {
      await page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
      await page.getByRole('dialog').waitFor({ state: 'detached' });
    };
    const run = async (...args: string[]): Promise<string> =>
      (await promisify(execFile)(process.execPath, [CTL_BIN, ...args], { cwd: root })).stdout;
    const ctl = (...args: string[]): Promise<string> => run('--cluster-dir=cluster', ...args);
    const stored = async (key: string): Promise<string> => (await ctl('get', key, '--print-value-only')).trim();
    const post = (path: string, data: object, authorization = '') =>
      page.request.post(`${urlOf('n1')}/v3/${path}`, { data, headers: { authorization } });

    /** A use prolongs a token, so each is tried only once. */
    async function untilTokensExpire(): Promise<void> {
      const logins = Array.from({ length: 30 }, async (): Promise<string> => {
        return (await (await post('auth/authenticate', { name: 'root', password })).json()).token;
      });
      const tokens = await Promise.all(logins);
      const isRefused = async (): Promise<boolean> => {
        const answer = await post('kv/range', { key: 'YQ==' }, tokens.pop());
        return (await answer.text()).includes('invalid auth token');
      };
      expect(await isRefused()).toBe(false);
      await waitUntil('an expired token', isRefused, undefined, 500);
    }

    async function edit(key: string, text: string): Promise<void> {
      await link('Keys').click();
      await link(key).click();
      await button('Edit').click();
      await page.locator('textarea').fill(text);
    }

    async function openAt(name: string): Promise<void> {
      await waitUntil('a machine that knows the voters', async () => {
        const policy = (await page.request.get(`${urlOf(name)}/console`)).headers()['content-security-policy'];
        return (policy?.match(/wss:/g)?.length ?? 0) >= 3;
      });
      await page.goto(`${urlOf(name)}/console`);
      await logIn(page, 'root', password);
    }

    beforeAll(async () => {
      [root, browser] = await Promise.all([mkdtemp(join(tmpdir(), 'console-folder-')), Browser.start()]);
      await run('init', 'cluster', `--machines=${[1, 2, 3].map((n) => `${network}.${n}`)}`);
      await appendFile(join(root, 'cluster', 'understudy.yaml'), SETTINGS);
      password = (await readFile(join(root, 'cluster', 'root.password'), 'utf8')).trim();
      for (const name of ['n1', 'n2', 'n3']) {
        const server = new ServerProcess(process.execPath, [
          SERVER_BIN,
          `--cluster-dir=${join(root, 'cluster')}`,
          `--name=${name}`,
          `--data-dir=${join(root, name)}`,
          `--listen-peer-urls=${urlOf(name, 2380)}`,
          `--listen-client-urls=${urlOf(name)}`,
        ]);
        servers.set(name, server);
        server.start();
      }
      await ctl('bootstrap');
      await ctl('put', 'motd', 'hello');
      page = await browser.open('about:blank', { ignoreHTTPSErrors: true });
    });

    afterAll(async () => {
      await Promise.all([...servers.values()].map((server) => server.running && server.end('SIGKILL')));
      await Promise.all([browser.stop(), rm(root, { recursive: true })]);
    });

    it("opens with the folder's password, and says that the cluster is closed", async () => {
      await openAt('n1');
      await condition(page, 'survives 1 failure').waitFor();
      await condition(page, 'Security: closed').waitFor();
    });

    it('saves an edit that has outlasted its token, and still follows changes', async () => {
      await edit('motd', 'slow');
      await untilTokensExpire();
      await confirm('Save');
      expect(await stored('motd')).toBe('slow');
      await untilTokensExpire();
      await ctl('del', 'motd');
      await button('Restore').click();
      await confirm('Restore the value');
      expect(await stored('motd')).toBe('slow');
    });

    it('shows a draft only to the user who typed it', async () => {
      for (const name of ['alice', 'bob']) await ctl('user', 'add', `${name}:first`);
      await ctl('user', 'grant-role', 'alice', 'root');
      const switchTo = async (name: string, secret: string): Promise<void> => {
        await button('Log out').click();
        await logIn(page, name, secret);
      };
      await switchTo('alice', 'first');
      await link('Policy').click();
      await page.getByLabel('failoverAfter', { exact: true }).fill('17s');
      await edit('motd', 'confidential');
      const { token } = await (await post('auth/authenticate', { name: 'root', password })).json();
      await post('auth/user/changepw', { name: 'alice', password: 'second' }, token);
      await see('Log in as the same user');
      expect(await page.getByLabel('Your text').count()).toBe(0);
      await inspect(page, 'login-after-edit');
      await logIn(page, 'bob', 'first');
      await link('Policy').click();
      expect(await page.getByLabel('failoverAfter', { exact: true }).inputValue()).toBe('');
      expect(await page.getByLabel('Your text').count()).toBe(0);
      await switchTo('alice', 'second');
      expect(await page.getByLabel('Your text for motd').inputValue()).toBe('confidential');
      await button('Discard').click();
    });

    it('keeps a user logged in that changes its own password', async () => {
      await link('Users').click();
      await button('Change the password of alice').click();
      await page.getByLabel('Password', { exact: true }).fill('third');
      await page.getByLabel('Type it again').fill('third');
      await confirm('Change the password');
      await edit('motd', 'by alice');
      await confirm('Save');
      expect(await run('--cluster-dir=cluster', '--user=alice:third', 'get', 'motd')).toContain('by alice');
    });

    it('shows the command that starts a new member', async () => {
      await link('Cluster').click();
      await button('Add member').click();
      await page.getByLabel('Name').fill('n4');
      await page.getByLabel('Peer URL').fill(urlOf('n4', 2380));
      await page.getByRole('dialog').getByRole('combobox').selectOption('spare');
      await confirm('Add a spare');
      await headline(page, 'Start n4').waitFor();
      await inspect(page, 'start-from-folder');
      servers.set('n4', await runCommandOf(page, 'n4', root, [`--listen-client-urls=${urlOf('n4')}`]));
      await onRung(page, 'learner', 'n4').getByText('in sync').waitFor();
      expect(await headline(page, 'Start n4').count()).toBe(0);
    });

    it('saves an edit, once, if the leader that served the page dies while it is saved', async () => {
      const leader = (await onRung(page, 'leader').getAttribute('data-machine')) as string;
      await page.goto('about:blank');
      await openAt(leader);
      await ctl('policy', 'set', 'failoverAfter=2s', 'stabilizationTime=1s');
      await ctl('put', 'failover', 'before');
      await edit('failover', 'during');
      servers.get(leader)?.signal('SIGSTOP');
      await button('Save').click();
      await page.getByTitle('The cluster has not answered yet.').waitFor();
      await servers.get(leader)?.end('SIGKILL');
      await see('The change may have been made');
      await confirm('Save');
      await page.locator('ins', { hasText: 'during' }).waitFor();
      expect(JSON.parse(await ctl('get', 'failover', '-w', 'json')).kvs).toMatchObject([{ version: 2 }]);
      await link('Cluster').click();
      await onRung(page, 'voter', 'n4').waitFor();
    });

    it('keeps an edit open through the loss of the quorum, and saves it afterwards', async () => {
      await edit('failover', 'afterwards');
      const down = [...servers].filter(([name, { running }]) => running && name !== 'n4').map(([, server]) => server);
      await Promise.all(down.map((server) => server.end('SIGKILL')));
      await page.getByText('Possibly stale').waitFor();
      for (const server of down) server.start();
      await page.getByText('Possibly stale').waitFor({ state: 'detached' });
      await confirm('Save');
      expect(await stored('failover')).toBe('afterwards');
    });
  },
);
