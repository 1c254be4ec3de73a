/** Keys, leases, locks and users in Chromium, against a real server. */
import { Client, op } from '@understudy/client';
import { lacks, TestCluster } from '@understudy/testbed';
import type { Page } from 'playwright-core';
import { afterAll, afterEach, beforeAll, describe, expect, it } from 'vitest';
import { Browser, inspect, logIn } from './browser.js';

const MARKUP = '<img src=x onerror=alert(1)>';
const MANY = Number(process.env['CONSOLE_KEYS'] ?? 20_000);

describe.skipIf(lacks('chromium'))('the stored data in the console', { timeout: 300_000 }, () => {
  let cluster: TestCluster;
  let browser: Browser;
  let client: Client;
  let page: Page;

  const open = async (hash: string): Promise<void> => {
    page = await browser.open(`${cluster.member('n1').clientUrl}/console#/${hash}`);
  };
  const button = (name: string) => page.getByRole('button', { name, exact: true });
  const link = (name: string) => page.getByRole('link', { name, exact: true }).first();
  const confirm = async (name: string): Promise<void> => {
    await page.getByRole('dialog').getByRole('button', { name, exact: true }).click();
    await page.getByRole('dialog').waitFor({ state: 'detached' });
  };
  const valueField = () => page.getByLabel('Value', { exact: true });
  const stored = async (key: string | Uint8Array) => (await client.get(key)).kv;

  beforeAll(async () => {
    [cluster, browser] = await Promise.all([TestCluster.start({ voters: 1 }), Browser.start()]);
    client = new Client({ endpoints: cluster.endpoints });
  });
  afterEach(() => page.close());
  afterAll(() => Promise.all([client.close(), browser.stop(), cluster.stop()]));

  it('begins empty, and shows keys as they are written', async () => {
    await open('keys');
    await page.getByText('No keys yet').waitFor();
    await inspect(page, 'keys-empty');
    await client.put('config/shop/flags', '{"beta":false,"limit":10,"regions":["eu"]}');
    await client.put('motd', 'hello');
    await link('config/').click();
    await link('shop/').click();
    await link('flags').click();
    await client.put('config/shop/flags', '{"beta":true,"limit":10,"regions":["eu","us"]}');
    await page.locator('ins', { hasText: '"beta": true' }).waitFor();
    await page.locator('.changes li', { hasText: 'config/shop/flags' }).waitFor();
    await inspect(page, 'keys');
    const firstVersion = page.locator('.versions > li', { hasText: 'created,' });
    await firstVersion.getByText('created,').click();
    await firstVersion.getByText('Show the value at this revision').click();
    await page.locator('pre.json', { hasText: '"beta": false' }).waitFor();
  });

  it('saves an edit only after it has shown what somebody else changed, and keeps the lease', async () => {
    const { id } = await client.lease.grant(3600);
    await client.put('motd', 'hello', { lease: id });
    await open('keys?key=motd');
    await button('Edit').click();
    await valueField().fill('mine');
    await client.put('motd', 'theirs', { lease: id });
    await button('Save').click();
    await page.getByRole('dialog').locator('ins', { hasText: 'theirs' }).waitFor();
    expect((await stored('motd'))?.text()).toBe('theirs');
    await inspect(page, 'keys-conflict');
    await confirm('Overwrite their change');
    expect((await stored('motd'))?.toJSON()).toMatchObject({ value: 'mine', lease: String(id) });

    await button('New key').click();
    await page.getByRole('dialog').getByLabel('Key').fill('motd');
    await button('Save').click();
    await page.getByText('This key exists already.').waitFor();
    await button('Cancel').click();
    await button('Delete').click();
    await confirm('Delete the key');
    await page.getByText('Deleted at revision').waitFor();
    await client.lease.revoke(id);
  });

  it('shows the last version of a deleted key, and restores it unless it exists again', async () => {
    const { header } = await client.put('gone', 'compacted');
    await client.put('gone', 'first');
    await client.compact(header.revision + 1);
    await client.delete('gone');
    await client.put('gone', 'last');
    await client.delete('gone');
    await open('keys?key=gone');
    const card = page.getByRole('region', { name: 'Key', exact: true });
    await card.locator('pre', { hasText: 'last' }).waitFor();
    await page.locator('.versions del', { hasText: 'first' }).waitFor();
    await page.getByText('removed by a compaction').waitFor();
    await inspect(page, 'keys-deleted');

    await button('Restore').click();
    await page.getByText('This creates it again.').waitFor();
    await client.put('gone', 'theirs');
    await button('Restore the value').click();
    await button('Review again').click();
    await page.getByText('The key exists again').waitFor();
    expect(await button('Restore the value').isDisabled()).toBe(true);
    await button('Cancel').click();
    expect((await stored('gone'))?.text()).toBe('theirs');

    const deleted = await client.delete('gone');
    await card.getByText(`Deleted at revision ${deleted.header.revision}`).waitFor();
    await button('Restore').click();
    await confirm('Restore the value');
    expect((await stored('gone'))?.text()).toBe('theirs');
    await page.reload();
    await button('Look for deleted versions').click();
    await page.locator('.versions > li').nth(3).waitFor();
  });

  it('keeps bytes that are not text through an edit', async () => {
    const key = Uint8Array.of(0x62, 0xff, 0x00);
    const value = [0xef, 0xbb, 0xbf, 0x0d, 0x0a, 0x00, 0xc3, 0x5c, 0x78, 0x34, 0x31];
    await client.put(key, Uint8Array.from(value));
    await open('keys');
    await link('b\\xff\\x00').click();
    await button('Edit').click();
    await valueField().press('Control+End');
    await page.keyboard.type('!');
    await confirm('Save');
    expect([...((await stored(key))?.value ?? [])]).toEqual([...value, 0x21]);
  });

  it('shows markup in keys and values as text', async () => {
    await client.put(`${MARKUP}/${MARKUP}`, `</pre>${MARKUP}`);
    await open('keys');
    await link(`${MARKUP}/`).click();
    await link(MARKUP).click();
    await page.locator('pre', { hasText: `</pre>${MARKUP}` }).waitFor();
    expect(await page.locator('main img').count()).toBe(0);
    await button('Delete all').click();
    await confirm('Delete 1 key');
    expect(await stored(`${MARKUP}/${MARKUP}`)).toBeUndefined();
  });

  it('shows only the beginning of a large value, and takes its next version from a file', async () => {
    await client.put('large', JSON.stringify(Array.from({ length: 150_000 }, (_, at) => at)));
    await open('keys?key=large');
    await button('Show more').click();
    expect((await page.locator('pre.json').textContent())?.length).toBeLessThan(100_000);
    await button('Edit').click();
    const buffer = Buffer.alloc(1_200_000, 0xfe);
    await page.getByLabel('from a file').setInputFiles({ name: 'next', mimeType: 'text/plain', buffer });
    await page.getByText('The value has 1.').waitFor();
    await confirm('Store invalid JSON');
    await page.locator('pre.hex', { hasText: 'fe fe' }).waitFor();
    expect(buffer.equals((await stored('large'))?.value ?? Buffer.of())).toBe(true);
  });

  it('pages through many keys, and stops following when they change too fast', async () => {
    await open('keys?prefix=many/');
    await page.getByText('No key has this prefix').waitFor();
    const nameOf = (at: number): string => `many/${at % 10}/${String(at).padStart(7, '0')}`;
    for (let start = 0; start < MANY; start += 1000) {
      const batchOf = (first: number) => Array.from({ length: 100 }, (_, at) => op.put(nameOf(first + at), 'x'));
      await Promise.all(Array.from({ length: 10 }, (_, at) => client.txn({ success: batchOf(start + 100 * at) })));
    }
    await page.getByText('too many to follow').waitFor();
    const timed = async (what: string, act: Promise<void>, name: string): Promise<void> => {
      const begun = performance.now();
      await act;
      await link(name).waitFor();
      console.log(`${what} of ${MANY} keys: ${Math.round(performance.now() - begun)} ms`);
    };
    await timed('the top folders', link('All keys').click(), 'config/');
    await timed('ten folders', link('many/').click(), '9/');
    await timed('a flat page', page.getByText('Flat').click(), nameOf(490));
    await timed('the next page', button('Next').click(), nameOf(500));
    await button('Next').click();
    await link(nameOf(1000)).waitFor();
    await button('Previous').click();
    await link(nameOf(500)).waitFor();
    await page.reload();
    await button('First page').click();
    await link(nameOf(0)).waitFor();
  });

  it('shows leases, and locks with their waiters; a release lets the next one in', async () => {
    const holder = await client.lock(`jobs/${MARKUP}`, { ttl: 60 });
    const waiter = client.lock(`jobs/${MARKUP}`, { ttl: 60 });
    await open('locks');
    await page.getByText('1 waiter').waitFor();
    await page.getByRole('heading', { name: `jobs/${MARKUP}` }).waitFor();
    await inspect(page, 'locks');
    await link('Leases').click();
    await link(holder.key).waitFor();
    await inspect(page, 'leases');
    await link('Locks').click();
    await button('Release').click();
    await confirm('Revoke the lease');
    await (await waiter).release();
    await page.getByText('No lock is held').waitFor();
    await page.getByRole('textbox', { name: 'Prefix' }).fill('obs');
    await page.keyboard.press('Enter');
    await page.getByText('only the beginning').waitFor();
  });

  it('sets up users, who then see and may do what their roles allow', async () => {
    await open('users');
    for (const name of ['root', MARKUP]) {
      await button('New user').click();
      await page.getByLabel('Name').fill(`${name} `);
      await page.locator('input:invalid').waitFor();
      await page.getByLabel('Name').fill(name);
      await page.getByRole('dialog').getByLabel('Password').fill('secret');
      await page.getByLabel('Type it again').fill('secert');
      await button('Add the user').click();
      await page.getByText('The two passwords differ').waitFor();
      await page.getByLabel('Type it again').fill('secret');
      await confirm('Add the user');
    }
    await client.auth.userAdd('certified');
    await button('Change the password of certified').click();
    for (const field of await page.locator('[type=password]').all()) await field.fill('secret');
    await button('Change the password').click();
    await page.getByRole('alert').getByText('without a password').waitFor();
    await button('Cancel').click();
    await button('Grant root a role').click();
    expect(await page.getByRole('combobox').inputValue()).toBe('');
    await page.getByRole('combobox').selectOption('root');
    await confirm('Grant the role');
    await button('New role').click();
    await page.getByLabel('Name').fill('reader');
    await confirm('Add the role');
    await button('Grant reader a permission').click();
    await page.getByRole('textbox', { name: 'Prefix' }).fill('config/');
    await confirm('Grant the permission');
    await button(`Grant ${MARKUP} a role`).click();
    await page.getByRole('combobox').selectOption('reader');
    await confirm('Grant the role');
    await button(`Revoke the role reader from ${MARKUP}`).waitFor();
    await inspect(page, 'users');
    await button('Turn it on').click();
    await confirm('Enable authentication');

    await logIn(page, MARKUP, 'secret');
    await page.getByText('read keys with the prefix config/').waitFor();
    await button('New user').click({ force: true });
    await page.getByText('This needs the role root').filter({ visible: true }).first().waitFor();
    await link('Keys').click();
    await link('config/').waitFor();
    expect(await link('many/').count()).toBe(0);
    await page.getByText('Flat').click();
    await link('config/shop/flags').click();
    await button('Edit').click({ force: true });
    await page.getByText('None of your roles may write this key.').filter({ visible: true }).first().waitFor();
    expect(await page.getByRole('dialog').count()).toBe(0);
  });

  it('follows the roles of its user, and says before an edit that it must read too', async () => {
    await using root = new Client({ endpoints: cluster.endpoints, auth: { user: 'root', password: 'secret' } });
    await open('keys?prefix=config/shop/&key=config/shop/flags');
    await logIn(page, MARKUP, 'secret');
    await page.locator('pre.json').waitFor();
    await root.auth.userRevokeRole(MARKUP, 'reader');
    await page.getByText('Only the keys that your roles may read').waitFor();
    await page.locator('.key-detail').getByText('allows this').first().waitFor();
    await page.getByText('No key has this prefix').waitFor();
    await page.getByText('This list may be outdated').waitFor({ state: 'detached' });
    expect(await page.getByText('watching').count()).toBe(0);
    await root.auth.userGrantRole(MARKUP, 'reader');
    await page.locator('pre.json').waitFor();
    await link('flags').waitFor();

    await root.auth.roleGrantPermission('reader', 'write', { prefix: 'inbox/' });
    await page.getByTitle('permission to read too').waitFor();
    await root.auth.roleGrantPermission('reader', 'readwrite', { prefix: 'config/' });
    await button('New key').click();
    await page.getByRole('dialog').getByLabel('Key').fill('inbox/letter');
    await page.getByRole('dialog').getByText('permission to read too').waitFor();
    expect(await button('Save').isDisabled()).toBe(true);
  });

  it('offers no change that would take root away', async () => {
    await open('users');
    await logIn(page, 'root', 'secret');
    await button('Delete the role reader').click({ trial: true });
    for (const name of ['Delete the user root', 'Revoke the role root from root'])
      expect(await button(name).isDisabled()).toBe(true);
  });
});
