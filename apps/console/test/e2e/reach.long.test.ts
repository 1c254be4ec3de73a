// The ways to the page, and those that are closed.
import { Authority, freePorts, lacks, TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { Browser, inspect, logIn } from './browser.js';
import { PREFIX, startProxy } from './reverse-proxy.js';
import { clientOf, condition, headline, onRung, QUICK_POLICY, startStandby, startZoned } from './zoned-cluster.js';

describe.skipIf(lacks('chromium'))('the way to the console', { timeout: 300_000 }, () => {
  let cluster: TestCluster;
  let browser: Browser;

  const open = async (...args: Parameters<Browser['open']>) => {
    const page = await browser.open(...args);
    onTestFinished(() => page.close());
    return page;
  };

  beforeAll(async () => {
    [cluster, browser] = await Promise.all([startZoned(QUICK_POLICY), Browser.start()]);
  });

  afterAll(() => Promise.all([browser.stop(), cluster.stop()]));

  it('leads through a proxy with a path prefix, which the page never goes around', async () => {
    const leader = await cluster.leader();
    const { clientUrl, name } = cluster.member(leader.name === 'n1' ? 'n2' : 'n1');
    using proxy = await startProxy(clientUrl, { keepsHost: true });
    const page = await open(`${proxy.origin}/`);
    const sockets = new Set<string>();
    page.on('websocket', (socket) => sockets.add(socket.url()));
    for (const path of ['/console/', '/console']) {
      await page.goto(`${proxy.origin}${PREFIX}${path}`);
      await condition(page, 'survives 1 failure').waitFor();
    }
    await page.getByRole('button', { name: 'Pause automation' }).click();
    await page.getByRole('button', { name: 'Stop all automatic changes' }).click();
    await page.getByText('The automation is paused').first().waitFor();
    await page.getByRole('button', { name: `Details and commands of ${name}` }).click();
    await page.getByRole('button', { name: 'Make leader' }).click();
    await page.getByRole('button', { name: `Make ${name} the leader` }).click();
    await page.getByText(`${name} leads.`).waitFor();
    expect((await cluster.leader()).name).toBe(name);
    expect([...sockets]).toEqual([`${proxy.origin.replace('http', 'ws')}${PREFIX}/`]);
  });

  it('names the flag that a proxy needs if it changes the host, and opens once the machine has it', async () => {
    const { clientUrl, process } = cluster.member('n3');
    using proxy = await startProxy(clientUrl, { keepsHost: false });
    const page = await open(`${proxy.origin}${PREFIX}/console`);
    await page.getByText('may not use this server').waitFor();
    await page.getByText(`--cors=${proxy.origin}`).waitFor();
    await inspect(page, 'unreachable');
    await process.stop();
    process.start([`--cors=${proxy.origin}`]);
    await condition(page, 'survives 1 failure').waitFor();
  });

  it('is closed to the frames, scripts and sockets of another site', async () => {
    const { clientUrl } = cluster.member('n1');
    using site = await startProxy(clientUrl, { keepsHost: true });
    const page = await open(site.origin);
    const reached = await page.evaluate(async (url) => {
      const loads = (tag: 'iframe' | 'script', src: string) =>
        new Promise((resolve) => {
          const events = { onload: () => resolve(true), onerror: () => resolve(false) };
          document.body.append(Object.assign(document.createElement(tag), { src, ...events }));
        });
      await loads('iframe', `${url}/console`);
      const socket = new WebSocket(url.replace('http', 'ws'), 'understudy.v1');
      const opens = new Promise((resolve) =>
        Object.assign(socket, { onopen: () => resolve(true), onerror: () => resolve(false) }),
      );
      const reads = fetch(`${url}/console`).then(
        () => true,
        () => false,
      );
      return Promise.all([loads('script', `${url}/console/console.js`), opens, reads]);
    }, clientUrl);
    expect(reached).toEqual([false, false, false]);
    expect(page.frames()[1]?.url()).toMatch(/^chrome-error:/);
    // Here the violation of the policy is what is wanted.
    expect(browser.faults.splice(0)).toEqual([expect.stringContaining('frame-ancestors')]);
  });

  it.each(['auto', 'redirect'])('begins at a standby in the mode %s, and goes on if that dies', async (mode) => {
    const standby = await startStandby(cluster, `spare-${mode}`, `--standby-mode=${mode}`, '--role=standby-only');
    await using client = clientOf(cluster);
    await waitUntil('the standby', async () =>
      (await client.ladder.standbyList()).standbys.some(({ name }) => name === standby.name),
    );
    const url = `${standby.clientUrl.replace('127.0.0.1', 'localhost')}/console`;
    const page = await open(url);
    await onRung(page, 'standby', standby.name).getByText('standby only').waitFor();
    expect(page.url()).toBe(url);
    await standby.process.end('SIGKILL');
    await page.locator(`[data-machine=${standby.name}]`).getByText('unreachable').waitFor();
  });

  it('offers another address once its own machine has left the cluster', async () => {
    const page = await open(`${cluster.member('n3').clientUrl}/console`);
    await condition(page, 'survives 1 failure').waitFor();
    await using client = clientOf(cluster);
    const { members } = await client.ladder.status();
    await cluster.member('n3').process.stop();
    await page.getByText(/^Live from n[12]/).waitFor();
    await waitUntil('the removal', () =>
      client.cluster.memberRemove(members.find(({ name }) => name === 'n3')?.id ?? 0),
    );
    await page.getByRole('link', { name: /^Open it at/ }).click();
    await condition(page, 'failure stops writes').waitFor();
    expect(cluster.endpoints.slice(0, 2)).toContain(new URL(page.url()).origin);
  });

  it('loads itself again if its own address is the one to open, and offers one after a logout too', async () => {
    const growing = await TestCluster.start({ voters: 1, flags: ['--bcrypt-cost=4'] });
    onTestFinished(() => growing.stop());
    const page = await open(`${growing.endpoints[0]}/console#/cluster`);
    await onRung(page, 'leader').waitFor();
    for (const name of ['n2', 'n3']) await startStandby(growing, name);
    await using client = clientOf(growing, 'secret');
    await client.ladder.setPolicy({ activeSize: '3', stabilizationTime: '1s' });
    await condition(page, 'survives 1 failure').waitFor();
    await Promise.all([
      page.waitForEvent('load'),
      page.getByRole('link', { name: `Open it at ${growing.endpoints[0]}` }).click(),
    ]);

    await client.auth.userAdd('root', { password: 'secret' });
    await client.auth.userGrantRole('root', 'root');
    await client.auth.enable();
    await logIn(page, 'root', 'secret');
    const { members } = await client.ladder.status();
    await growing.member('n1').process.stop();
    await page.getByText(/^Live from n[23]/).waitFor();
    await waitUntil('the removal', () =>
      client.cluster.memberRemove(members.find(({ name }) => name === 'n1')?.id ?? 0),
    );
    await page.getByText('The machines have changed').waitFor();
    await page.getByRole('button', { name: 'Log out' }).click();
    await headline(page, 'No member answers').waitFor();
    await page.getByRole('link', { name: /^Open it at/ }).click();
    await logIn(page, 'root', 'secret');
  });

  it('is closed by --console=false', async () => {
    const lone = await TestCluster.start({ voters: 1, flags: ['--console=false'] });
    onTestFinished(() => lone.stop());
    expect((await fetch(`${lone.endpoints[0]}/console`)).status).toBe(404);
  });

  it.skipIf(lacks('openssl'))('has TLS, also to the next member', async () => {
    const secure = await TestCluster.prepare({ voters: 0 });
    onTestFinished(() => secure.stop());
    const { certFile, keyFile } = new Authority(secure.directory).sign('server');
    const ports = await freePorts(6);
    const peerUrls = ports.slice(3).map((port) => `http://127.0.0.1:${port}`);
    const flags = [
      `--cert-file=${certFile}`,
      `--key-file=${keyFile}`,
      `--initial-cluster=${peerUrls.map((url, at) => `n${at + 1}=${url}`)}`,
    ];
    for (const [at, url] of peerUrls.entries())
      secure.addMachine(`n${at + 1}`, `https://127.0.0.1:${ports[at]}`, url, flags).process.start();
    const page = await open('about:blank', { ignoreHTTPSErrors: true });
    const url = `${secure.endpoints[0]}/console`;
    await waitUntil(
      'a machine that knows all members',
      async () => {
        const response = await page.request.get(url);
        return response.headers()['content-security-policy']?.match(/wss:/g)?.length === 3;
      },
      undefined,
      500,
    );
    await page.goto(url);
    await condition(page, 'survives 1 failure').waitFor();
    await secure.member('n1').process.end('SIGKILL');
    await onRung(page, 'lost', 'n1').waitFor();
    await condition(page, 'failure stops writes').waitFor();
  });
});
