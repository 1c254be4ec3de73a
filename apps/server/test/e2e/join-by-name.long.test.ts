/** Machines that know only a DNS name, whose addresses come and go. */
import { Authority } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { lacksNamespaces, type NamedServer, NamedSite, type StartSettings, votersAre } from './named-site.js';

const NAME = 'app.internal';

async function openApp() {
  const site = await NamedSite.open();
  const list = (...addresses: string[]) => site.records.set(NAME, addresses);
  const start = (
    name: string,
    settings: StartSettings = {},
    flags = ['--bootstrap', '--leave-on-stop'],
  ): NamedServer => {
    const join = `--join=${settings.peerScheme ?? 'http'}://${NAME}:${site.peerPort}`;
    const server = site.start(name, [`--name=${name}`, join, ...flags], settings);
    list(...new Set([server.address, ...(site.records.get(NAME) ?? [])]));
    return server;
  };
  const end = async ({ process, address }: NamedServer): Promise<void> => {
    await process.stop();
    list(...(site.records.get(NAME) ?? []).filter((other) => other !== address));
  };
  return { site, list, start, end };
}

const joined = (servers: readonly NamedServer[]) => Promise.all(servers.map((server) => server.joined()));
const addressesOf = (servers: readonly NamedServer[]): string[] => servers.map(({ address }) => address);

describe.skipIf(lacksNamespaces())('machines behind one name', { timeout: 240_000 }, () => {
  it('found one cluster when they start together, and not while one that is listed is silent', async () => {
    const { site, list, start } = await openApp();
    const late = site.newAddress();
    list(late);
    const first = ['a', 'b', 'c', 'd'].map((name) => start(name));
    for (const server of first) await server.waitsFor(new RegExp(`never had one: [^ ]* at ${late} `));
    expect(site.foundings).toBe(0);
    const all = [...first, start('e', { address: late })];
    await joined(all);
    await all[0]?.client().put('key', 'value');
    for (const server of all) expect((await server.client().get('key')).kv?.text()).toBe('value');
    expect(site.foundings).toBe(1);
  });

  it('grow from one that is alone, and keep their data while each is replaced by an empty one', async () => {
    const { site, start, end } = await openApp();
    const running = [start('a')];
    await joined(running);
    await running[0]?.client().put('key', 'value');
    running.push(start('b'), start('c'));
    // It only joins, and knows none of the later addresses.
    const onlooker = start('onlooker', {}, ['--role=standby-only']);
    await joined([...running, onlooker]);
    await votersAre(onlooker.client(), ['a', 'b', 'c']);
    await end(onlooker);
    for (const name of ['d', 'e', 'f']) {
      const [old, next] = [running.shift() as NamedServer, start(name)];
      running.push(next);
      await next.joined();
      await end(old);
      await votersAre(next.client(), addressesOf(running));
    }
    const returned = start('onlooker', {}, ['--role=standby-only']);
    await returned.joined();
    expect((await returned.client().get('key')).kv?.text()).toBe('value');
    expect(site.foundings).toBe(1);
  });

  it('find each other again with their data, at new addresses and at those of each other', async () => {
    const { site, start, end } = await openApp();
    const names = ['a', 'b', 'c'];
    let servers = names.map((name) => start(name, {}, ['--bootstrap-expect=3']));
    await joined(servers);
    await servers[0]?.client().put('key', 'value');
    for (const move of [() => site.newAddress(), (at: number) => servers[(at + 1) % 3]?.address ?? '']) {
      await Promise.all(servers.map(end));
      servers = names.map((name, at) => start(name, { address: move(at) }, ['--bootstrap-expect=3']));
      for (const server of servers) await server.logs(/published the new peer URL/);
      for (const server of servers) expect((await server.client().get('key')).kv?.text()).toBe('value');
      await votersAre((servers[0] as NamedServer).client(), addressesOf(servers));
    }
    expect(site.foundings).toBe(1);
  });

  it('do not found again while a standby remembers their cluster', async () => {
    const { site, start, end } = await openApp();
    const founder = start('a', {}, ['--bootstrap']);
    await founder.joined();
    await start('onlooker', {}, ['--role=standby-only']).joined();
    await end(founder);
    await start('b').logs(/standing by/);
    expect(site.foundings).toBe(1);
  });

  it('check a certificate against the name while they search', async () => {
    const { site, start } = await openApp();
    const authority = new Authority(site.directory);
    const secure = (name: string, hosts: string): NamedServer => {
      const address = site.newAddress();
      const { certFile, keyFile } = authority.sign(name, name, {
        extensions: [`subjectAltName=${hosts}IP:${address}`],
      });
      const tls = [
        `--peer-cert-file=${certFile}`,
        `--peer-key-file=${keyFile}`,
        `--peer-trusted-ca-file=${authority.caFile}`,
      ];
      return start(name, { address, peerScheme: 'https' }, ['--bootstrap-expect=2', ...tls]);
    };
    const [a, nameless] = [secure('a', `DNS:${NAME},`), secure('nameless', '')];
    await a.waitsFor(/Host: app.internal. is not/);
    await nameless.process.stop();
    site.records.set(NAME, [a.address]);
    await joined([a, secure('b', `DNS:${NAME},`)]);
  });
});
