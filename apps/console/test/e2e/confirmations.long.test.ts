/** A dialog does what it has displayed, in the cluster that it names, whatever happens while it is open. */
import { once } from 'node:events';
import { cp, rename, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer, type Socket } from 'node:net';
import { pipeline } from 'node:stream';
import { Client } from '@understudy/client';
import { lacks, TestCluster } from '@understudy/testbed';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { hexId } from '../../src/ui/format.js';
import { Browser, inspect, logIn } from './browser.js';

/** A TCP tunnel whose far end can be changed, or taken away. */
async function startTunnel(first: TestCluster) {
  let target: TestCluster | undefined = first;
  const sockets: Socket[] = [];
  const server = createServer((near) => {
    sockets.push(near);
    if (target === undefined) near.destroy();
    else pipeline(near, connect(Number(new URL(target.member('n1').clientUrl).port), '127.0.0.1'), near, () => {});
  });
  const leadTo = (next: TestCluster | undefined): void => {
    target = next;
    for (const socket of sockets.splice(0)) socket.destroy();
  };
  onTestFinished(() => {
    server.close();
    leadTo(undefined);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, leadTo };
}

describe.skipIf(lacks('chromium'))('confirmations in the console', { timeout: 300_000 }, () => {
  let cluster: TestCluster;
  let other: TestCluster;
  let browser: Browser;
  let client: Client;
  let page: Page;

  const open = async (hash: string, url = cluster.endpoints[0]): Promise<void> => {
    page = await browser.open(`${url}/console#/${hash}`);
  };
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const see = (text: string) => page.getByText(text).filter({ visible: true }).first().waitFor();
  const confirm = async (name: string): Promise<void> => {
    await button(name).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  };
  const valueField = () => page.locator('textarea');
  const stored = async (key: string) => (await client.get(key)).kv?.text();

  beforeAll(async () => {
    [cluster, other, browser] = await Promise.all([
      TestCluster.start({ voters: 1 }),
      TestCluster.start({ voters: 2 }),
      Browser.start(),
    ]);
    client = new Client({ endpoints: cluster.endpoints });
  });
  afterEach(() => page.close());
  afterAll(() => Promise.all([client.close(), browser.stop(), cluster.stop(), other.stop()]));

  it('deletes no key that was written after the count', async () => {
    await client.put('orders/1', 'x');
    await open('keys?prefix=orders/');
    await button('Delete all').click();
    await button('Delete 1 key').waitFor();
    await client.put('orders/2', 'x');
    await button('Delete 1 key').dblclick();
    await button('Review again').click();
    await confirm('Delete 2 keys');
    expect(await stored('orders/2')).toBeUndefined();
  });

  it('never overwrites a key on Enter, and stores a name as typed', async () => {
    await client.put('taken', 'precious');
    await open('keys');
    await button('New key').click();
    const name = page.getByRole('dialog').getByLabel('Key');
    await name.fill('taken');
    for (let presses = 0; presses < 2; presses++) {
      await name.press('Enter');
      await see('This key exists already.');
    }
    await name.fill('C:\\x64');
    await valueField().fill('new');
    await confirm('Save');
    await page.locator('.key-name').waitFor();
    expect([await stored('taken'), await stored('C:\\x64')]).toEqual(['precious', 'new']);
  });

  it('asks before it drops an edit, breaks JSON or loses a lease', async () => {
    const { id } = await client.lease.grant(600);
    await client.put('service', '{}', { lease: id });
    await open('keys');
    await page.getByRole('link', { name: 'service' }).click();
    await button('Edit').click();
    await valueField().fill('{"a":');
    for (let presses = 0; presses < 3; presses++) await page.keyboard.press('Escape');
    await button('Keep editing').click();
    await page.evaluate(() => history.back());
    await button('Keep editing').click();
    expect(await button('Save').isDisabled()).toBe(true);
    await inspect(page, 'editor');
    await client.lease.revoke(id);
    await button('Store invalid JSON').click();
    await see('The key would never expire');
    await button('Review again').click();
    expect(await stored('service')).toBeUndefined();
    await confirm('Create it without a lease, with invalid JSON');
    expect(await stored('service')).toBe('{"a":');
  });

  it('checks JSON in a file that is too large to type, and names both risks of an overwrite', async () => {
    await client.put('large', JSON.stringify({ text: 'x'.repeat(150_000) }));
    await open('keys?key=large');
    await button('Edit').click();
    const buffer = Buffer.from(`{"text":"${'y'.repeat(150_000)}`);
    await page.getByLabel('from a file').setInputFiles({ name: 'cut.json', mimeType: 'text/plain', buffer });
    await see('This is not valid JSON');
    expect(await button('Save').isDisabled()).toBe(true);
    await client.put('large', '{}');
    await button('Store invalid JSON').click();
    await button('Review again').click();
    await confirm('Overwrite their change, with invalid JSON');
  });

  it('overwrites no change that it has not shown, and keeps the refusal in view on a phone', async () => {
    await client.put('contested', 'old');
    await open('keys?key=contested');
    await page.setViewportSize({ width: 360, height: 640 });
    await button('Edit').click();
    await valueField().fill('mine');
    await client.put('contested', 'seen');
    await button('Save').click();
    await see('Nothing was saved');
    const [refusal, foot] = [
      await page.getByRole('alert').boundingBox(),
      await page.locator('.dialog-foot').boundingBox(),
    ];
    expect(refusal && refusal.y + refusal.height).toBeLessThanOrEqual(foot?.y ?? 0);
    await client.put('contested', 'unseen');
    await button('Overwrite their change').click();
    await page.locator('dialog ins', { hasText: 'unseen' }).waitFor();
    expect(await button('Overwrite their change').count()).toBe(0);
    await button('Review again').click();
    await confirm('Overwrite their change');
    expect(await stored('contested')).toBe('mine');
  });

  it('names the folders that a prefix reaches', async () => {
    for (const key of ['svc/app/a', 'svc/app/b', 'svc/app2/a']) await client.put(key, 'x');
    await open('keys?prefix=svc/app');
    await button('Delete all').click();
    await button('Delete 3 keys').waitFor();
    expect(await page.locator('dialog li').allTextContents()).toEqual(['svc/app/ (2 keys)', 'svc/app2/ (1 key)']);
    await inspect(page, 'delete-prefix');
  });

  it('sees no conflict in a save that has already taken effect', async () => {
    await client.put('retried', 'old');
    await open('keys?key=retried');
    await button('Edit').click();
    await valueField().fill('new');
    await client.put('retried', 'new');
    await confirm('Save');
  });

  it('sets no policy over a first change that came after its preview', async () => {
    await open('policy');
    await page.getByLabel('failoverAfter').fill('20s');
    await button('Preview').click();
    await client.ladder.setPolicy({ failoverAfter: '5m' });
    await button('Set failoverAfter to 20s').click();
    await see('The policy has changed');
    expect((await client.ladder.policy()).settings).toContainEqual(expect.objectContaining({ value: '5m' }));
  });

  it('claims no live keys while it is disconnected', async () => {
    const tunnel = await startTunnel(cluster);
    await open('keys', tunnel.url);
    await see('watching');
    tunnel.leadTo(undefined);
    await see('Possibly stale');
    expect([await page.getByText('watching').count(), await button('New key').isDisabled()]).toEqual([0, true]);
  });

  it('keeps a revocation open while the list of leases fails', async () => {
    const tunnel = await startTunnel(cluster);
    const { id } = await client.lease.grant(600);
    await open('leases', tunnel.url);
    await button(`Revoke lease ${hexId(id)}`).click();
    await see('This deletes 0 keys');
    tunnel.leadTo(undefined);
    await page.locator('main .failure:not(.card *)').first().waitFor();
    tunnel.leadTo(cluster);
    await confirm('Revoke the lease');
  });

  it('hands back an edit that another cluster has interrupted', async () => {
    const tunnel = await startTunnel(cluster);
    await client.put('draft', '');
    await open('keys?key=draft', tunnel.url);
    await button('Edit').click();
    await valueField().fill('much work');
    tunnel.leadTo(other);
    await see('This address now leads to another cluster');
    expect(await page.getByLabel('Your text for draft').inputValue()).toBe('much work');
    await inspect(page, 'interrupted-edit');
  });

  it('restores a version only over the value that it has compared', async () => {
    for (const value of ['good', 'bad']) await client.put('setting', value);
    await open('keys?key=setting');
    await page.getByText('created,').click();
    await button('Restore this version').click();
    await page.locator('dialog del', { hasText: 'bad' }).waitFor();
    await client.put('setting', 'worse');
    await button('Restore the value').click();
    await button('Review again').click();
    await page.locator('dialog del', { hasText: 'worse' }).waitFor();
    await confirm('Restore the value');
    expect(await stored('setting')).toBe('good');
  });

  it('shows a change of line ends before it restores them', async () => {
    for (const value of ['line\r\n', 'line\n']) await client.put('windows', value);
    await open('keys?key=windows');
    await page.getByText('created,').click();
    await button('Restore this version').click();
    expect(await page.locator('dialog ins').textContent()).toBe('+line\\x0d');
  });

  it('shows a waiter behind a nested lock, and revokes no lease that has gained a key', async () => {
    const [inner, outer] = [await client.lease.grant(600), await client.lease.grant(600)];
    await client.put(`deploy/web/${inner.id.toString(16)}`, '', { lease: inner.id });
    await client.put(`deploy/${outer.id.toString(16)}`, '', { lease: outer.id });
    await open('locks');
    await see('Blocked by an older key');
    expect(await page.getByText('holds', { exact: true }).count()).toBe(1);
    await button('Release').click();
    await see('This deletes 1 key');
    await client.put('attached', 'x', { lease: inner.id });
    await button('Revoke the lease').click();
    await button('Review again').click();
    await see('This deletes 2 keys');
  });

  it('follows roles, and says if a grant takes access away', async () => {
    await open('users');
    await see('No roles yet');
    await client.auth.roleAdd('app');
    await button('Grant app a permission').click();
    await page.getByRole('textbox', { name: 'Prefix' }).fill('app/');
    await button('Grant the permission').click({ trial: true });
    await client.auth.roleGrantPermission('app', 'readwrite', { prefix: 'app/' });
    await button('Grant the permission').click();
    await button('Review again').click();
    await see('The role loses write access');
    await confirm('Replace the permission');
  });

  it('sends nothing after its dialog was closed', async () => {
    const tunnel = await startTunnel(cluster);
    await client.put('kept', 'x');
    await open('keys?key=kept', tunnel.url);
    await button('Delete').click();
    tunnel.leadTo(undefined);
    await page.getByText('No machine answers').first().waitFor();
    await button('Delete the key').click();
    await confirm('Cancel');
    tunnel.leadTo(cluster);
    await client.put('reconnected', 'x');
    await page.locator('.key-row', { hasText: 'reconnected' }).waitFor();
    expect(await stored('kept')).toBe('x');
  });

  it('drops its keys and dialogs if its address leads to another cluster', async () => {
    const tunnel = await startTunnel(cluster);
    const { header } = await client.put('staging', 'x');
    await open('keys?key=staging', tunnel.url);
    await button('Delete').click();
    await page.getByRole('dialog').getByText(hexId(header.clusterId)).waitFor();
    tunnel.leadTo(other);
    await see('This address now leads to another cluster');
    expect(await page.getByText('staging').count()).toBe(0);
    await inspect(page, 'other-cluster');
    await page.getByRole('button', { name: 'Open cluster' }).click();
    await see('No keys yet');
  });

  it('says that a disk was rolled back, also if it has only shown the cluster view', async () => {
    const lone = await TestCluster.start({ voters: 1 });
    onTestFinished(() => lone.stop());
    const { process, dataDir } = lone.member('n1');
    await process.stop();
    await cp(dataDir, `${dataDir}.copy`, { recursive: true });
    process.start();
    await using writer = new Client({ endpoints: lone.endpoints }, { timeoutMs: 60_000 });
    await writer.put('lost', 'x');
    await open('cluster', lone.endpoints[0]);
    await see('Healthy');
    await process.stop();
    await rm(dataDir, { recursive: true });
    await rename(`${dataDir}.copy`, dataDir);
    process.start();
    await see('The cluster was restored or replaced');
  });

  it('reads keys without a quorum, and marks them as possibly stale', async () => {
    await using writer = new Client({ endpoints: [other.member('n1').clientUrl] });
    for (const value of ['first', 'second']) await writer.put('survivor', value);
    await other.member('n2').process.end('SIGKILL');
    await open('keys', other.endpoints[0]);
    await see('Possibly stale');
    await page.getByRole('link', { name: 'survivor' }).click();
    await page.locator('ins', { hasText: 'second' }).waitFor();
    expect(await button('Edit').isDisabled()).toBe(true);
    await inspect(page, 'keys-stale');
  });

  it('keeps an edit through a login, and shows a limited user the leases of its keys', async () => {
    const [own, shared] = [await client.lease.grant(600), await client.lease.grant(600)];
    await client.put('team/own', 'x', { lease: own.id });
    for (const key of ['team/shared', 'secret']) await client.put(key, 'x', { lease: shared.id });
    for (const name of ['root', 'team']) {
      await client.auth.roleAdd(name);
      await client.auth.userAdd(name, { password: 'secret' });
      await client.auth.userGrantRole(name, name);
    }
    await client.auth.roleGrantPermission('team', 'read', { prefix: 'team/' });
    await open('keys?key=team/own');
    await button('Edit').click();
    await valueField().fill('much work');
    await client.auth.enable();
    await see('Authentication is enabled');
    await logIn(page, 'team', 'secret');
    expect(await page.getByLabel('Your text for team/own').inputValue()).toBe('much work');
    await button('Discard').click();
    await page.getByRole('link', { name: 'Leases' }).click();
    await see('team/own');
    await see('includes keys that you may not read');
  });
});
