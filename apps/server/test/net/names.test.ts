/** Look-ups, against name servers of the test on loopback. */
import { execFileSync } from 'node:child_process';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { closeSync, mkdtempSync, openSync, rmSync, writeFileSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { Names } from '../../src/net/dns/names.js';
import { candidatesOf, hasOtherSources, parseResolvConf } from '../../src/net/dns/system-files.js';

const [A, AAAA, SRV] = [1, 28, 33];

/** Knows the IPv4 addresses in `hosts`; each of these names also has an SRV record for port 2380 of itself. */
async function nameServer(hosts: Record<string, string> = {}) {
  const socket = createSocket('udp4');
  const server = { line: '', asked: [] as string[], drops: [] as number[], fails: false, delayMs: 0 };
  socket.on('message', (query, client) => {
    const labels: string[] = [];
    let at = 12;
    for (; query.readUInt8(at) > 0; at += query.readUInt8(at) + 1) {
      labels.push(query.toString('latin1', at + 1, at + 1 + query.readUInt8(at)).toLowerCase());
    }
    const [name, type] = [labels.join('.'), query.readUInt16BE(at + 1)];
    if (type === A) server.asked.push(name);
    if (server.drops.includes(type)) return;
    const address = server.fails ? undefined : hosts[name];
    const data = type === SRV ? [0, 0, 0, 0, 9, 76, ...query.subarray(12, at + 1)] : address?.split('.').map(Number);
    const record =
      address && data && type !== AAAA ? [0xc0, 12, 0, type, 0, 1, 0, 0, 0, 0, 0, data.length, ...data] : [];
    const code = server.fails ? 2 : address ? 0 : 3;
    const header = [...query.subarray(0, 2), 0x85, 0x80 | code, 0, 1, 0, Math.sign(record.length), 0, 0, 0, 0];
    const answer = Uint8Array.from([...header, ...query.subarray(12, at + 5), ...record]);
    const timer = setTimeout(() => socket.send(answer, client.port, client.address), server.delayMs);
    socket.once('close', () => clearTimeout(timer));
  });
  socket.setMaxListeners(0).bind(0, '127.0.0.1');
  await once(socket, 'listening');
  onTestFinished(() => void socket.close());
  server.line = `nameserver 127.0.0.1:${socket.address().port}\n`;
  return server;
}

function namesWith(files: Record<string, string>) {
  const etc = mkdtempSync(join(tmpdir(), 'understudy-etc-'));
  onTestFinished(() => rmSync(etc, { recursive: true }));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(etc, name), text);
  const askSystem = vi.fn(async (_host: string) => [{ address: '127.0.9.9', family: 4 }]);
  const names = new Names({ etc, askSystem });
  const find = async (host: string): Promise<string> => (await names.addresses(host)).map((one) => one.address).join();
  return { etc, names, find, askSystem };
}

test('the file of hosts goes first, and a change of it counts at once', async () => {
  const server = await nameServer({ 'one.test': '127.0.1.1' });
  const { etc, find } = namesWith({ hosts: '127.0.2.1 alias One.Test # two.test\n', 'resolv.conf': server.line });
  expect([await find('ONE.test'), await find('alias.'), server.asked]).toEqual(['127.0.2.1', '127.0.2.1', []]);
  await expect(find('two.test')).rejects.toMatchObject({ code: 'ENOTFOUND', hostname: 'two.test' });
  writeFileSync(join(etc, 'hosts'), '');
  expect(await find('one.test')).toBe('127.0.1.1');
  expect(await find('localhost')).toContain('127.0.0.1');
});

test('a short name is completed by the search list, and callers at the same time share the questions', async () => {
  const server = await nameServer({ 'one.b.test': '127.0.1.1', 'one.c.test': '127.0.1.2' });
  const { find, names } = namesWith({ 'resolv.conf': `${server.line}search a.test b.test c.test\n` });
  expect(await Promise.all([find('one'), find('one')])).toEqual(['127.0.1.1', '127.0.1.1']);
  expect(server.asked).toEqual(['one.a.test', 'one.b.test']);
  expect(await names.services('one')).toMatchObject([{ name: 'one.b.test', port: 2380 }]);
});

test('a silent first server is waited for once, and counts again as soon as it answers', async () => {
  const [first, second] = [
    await nameServer({ 'one.test': '127.0.1.1' }),
    await nameServer({ 'one.test': '127.0.1.2' }),
  ];
  const settings = (seconds: number): string => `${first.line}${second.line}options timeout:${seconds}\n`;
  const { etc, find } = namesWith({ 'resolv.conf': settings(1) });
  first.drops = [A, AAAA];
  expect(await find('one.test')).toBe('127.0.1.2');
  // An answer that would come within the timeout.
  writeFileSync(join(etc, 'resolv.conf'), settings(30));
  Object.assign(first, { drops: [], delayMs: 2000 });
  expect(await find('one.test')).toBe('127.0.1.2');
  first.delayMs = 0;
  await expect.poll(() => find('one.test')).toBe('127.0.1.1');
});

test('a slow first server is believed, and not the second, which knows other names', async () => {
  const [first, second] = [await nameServer({ 'one.test': '127.0.1.1' }), await nameServer()];
  first.delayMs = 400;
  expect(await namesWith({ 'resolv.conf': first.line + second.line }).find('one.test')).toBe('127.0.1.1');
});

test('a server that fails, one that is no address, and a dropped question for IPv6 are passed over', async () => {
  const [first, second] = [await nameServer(), await nameServer({ 'one.test': '127.0.1.2' })];
  first.fails = true;
  second.drops = [AAAA];
  const { find } = namesWith({ 'resolv.conf': `nameserver none\n${first.line}${second.line}search a.test test\n` });
  expect(await find('one')).toBe('127.0.1.2');
});

test('silence is not taken for a name that does not exist, and the error names the servers', async () => {
  const server = await nameServer();
  server.drops = [A, AAAA];
  const { find } = namesWith({ 'resolv.conf': `${server.line}options timeout:1 attempts:1\n` });
  await expect(find('one.test')).rejects.toThrow(
    /one\.test: EAI_AGAIN, the name servers do not answer \(127\.0\.0\.1:/,
  );
});

test('the system is asked for a name that DNS lacks, if it has other sources', async () => {
  const server = await nameServer({ 'one.test': '127.0.1.1' });
  const { find, askSystem } = namesWith({ 'resolv.conf': server.line, 'nsswitch.conf': 'hosts: files mdns4 dns\n' });
  expect([await find('one.test'), await find('printer.local')]).toEqual(['127.0.1.1', '127.0.9.9']);
  expect(askSystem.mock.calls).toEqual([['printer.local']]);
});

test.skipIf(process.platform !== 'linux')('a name is found while all threads for files are blocked', async () => {
  const server = await nameServer({ 'one.test': '127.0.1.1' });
  const { etc, find } = namesWith({ 'resolv.conf': server.line, hosts: '127.0.2.1 two.test\n' });
  const pipe = join(etc, 'pipe');
  execFileSync('mkfifo', [pipe]);
  const blocked = Array.from({ length: 16 }, () => open(pipe, 'r'));
  onTestFinished(async () => {
    const writer = openSync(pipe, 'r+');
    for (const handle of await Promise.all(blocked)) await handle.close();
    closeSync(writer);
  });
  expect([await find('one.test'), await find('two.test')]).toEqual(['127.0.1.1', '127.0.2.1']);
});

describe('the settings of the system', () => {
  test.for([
    ['search a b.', {}, 'n', 'n.a n.b n'],
    ['search a', {}, 'n.m', 'n.m n.m.a'],
    ['search a\noptions ndots:5', {}, 'n.m', 'n.m.a n.m'],
    ['search a\noptions ndots:5', { RES_OPTIONS: 'ndots:1' }, 'n.m', 'n.m n.m.a'],
    ['search a', {}, 'n.', 'n'],
    ['search a\ndomain b', {}, 'n', 'n.b n'],
    ['search a', { LOCALDOMAIN: 'c d' }, 'n', 'n.c n.d n'],
    ['search .', {}, 'n', 'n'],
    ['; search a', {}, 'n', 'n.own.test n'],
  ] as const)('%j with %j asks for %s as %s', ([text, env, name, asked]) => {
    expect(candidatesOf(name, parseResolvConf(text, env, 'machine.own.test')).join(' ')).toBe(asked);
  });

  test('have other sources only if the line of hosts names some', () => {
    const texts = ['', 'hosts: files [NOTFOUND=continue] dns # mdns', 'passwd: ldap\nhosts: files myhostname'];
    expect(texts.map(hasOtherSources)).toEqual([false, false, true]);
  });
});
