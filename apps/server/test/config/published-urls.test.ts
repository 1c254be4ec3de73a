import { describe, expect, it } from 'vitest';
import { addressWarnings } from '../../src/config/address-warnings.js';
import { parseCommandLine } from '../../src/config/command-line.js';
import { type Config, resolveConfig } from '../../src/config/config.js';
import { configWarnings } from '../../src/config/config-warnings.js';

// 192.0.2.0/24 is kept for documents: no machine has such an address. Nothing here is dialled.
function configOf(line: string, ownHost: string | null = null): Config {
  const parsed = parseCommandLine(line.split(' ').filter(Boolean), {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('the flags start no server');
  return resolveConfig(parsed.flags, false, { peers: [], ownHost });
}

const NAMES: Readonly<Record<string, string[]>> = { debian: ['127.0.1.1'], good: ['192.0.2.1'], other: ['192.0.2.7'] };

async function warningsOf(line: string): Promise<string[]> {
  const warnings = await addressWarnings(
    configOf(line),
    async (name) => NAMES[name] ?? Promise.reject(new Error('no such host')),
  );
  return warnings.map(({ text }) => text);
}

describe('without a flag for it, a machine', () => {
  it.each([
    ['http://127.0.0.1:12380', ['http://127.0.0.1:12380']],
    ['http://n4.example:2380', ['http://0.0.0.0:2380']],
    ['http://192.0.2.4:2380,http://127.0.0.1:2380', ['http://0.0.0.0:2380']],
    ['http://[2001:db8::4]:2380', ['http://[::]:2380']],
  ])('that advertises %s listens for members at %j', (advertised, listened) => {
    const config = configOf(`--initial-advertise-peer-urls=${advertised}`);
    expect(config.listenPeerUrls).toEqual(listened);
    expect(config.listenClientUrls).toEqual(['http://localhost:2379']);
  });

  it('that joins serves loopback too, and does not publish it', () => {
    expect(configOf('--join=http://192.0.2.1:2379', '192.0.2.4')).toMatchObject({
      listenClientHttpUrls: ['http://127.0.0.1:2379'],
      advertiseClientUrls: ['http://192.0.2.4:2379'],
    });
  });

  it('publishes loopback only if it has nothing else', () => {
    const config = configOf('--listen-client-urls=http://127.0.0.1:2379,http://192.0.2.4:2379');
    expect(config.advertiseClientUrls).toEqual(['http://192.0.2.4:2379']);
  });

  it('publishes its own host in place of 0.0.0.0', () => {
    const everywhere = '--listen-client-urls=http://0.0.0.0:2379 --listen-peer-urls=http://0.0.0.0:2380';
    const named = configOf(`${everywhere} --initial-advertise-peer-urls=http://n4.example:2380`);
    expect(named.advertiseClientUrls).toEqual(['http://n4.example:2379']);
    expect(configOf(`${everywhere} --join=http://192.0.2.1:2379`, '192.0.2.4')).toMatchObject({
      advertiseClientUrls: ['http://192.0.2.4:2379'],
      advertisePeerUrls: ['http://192.0.2.4:2380'],
    });
  });
});

describe('a published URL', () => {
  const peer = (url: string): string => `--listen-peer-urls=${url} --listen-client-urls=http://192.0.2.1:2379`;

  it.each([
    [''],
    ['--listen-client-urls=unix://a.sock'],
    ['--advertise-client-urls=http://127.0.0.1:2379'],
    [peer('http://192.0.2.1:2380')],
    [peer('http://good:2380')],
    [`${peer('http://192.0.2.1:2380')} --initial-advertise-peer-urls=http://good:2380`],
    [`${peer('http://192.0.2.1:2380')} --initial-advertise-peer-urls=http://unknown:2380`],
    [`${peer('http://0.0.0.0:2380')} --initial-advertise-peer-urls=http://debian:2380`],
  ])('is fine with %j', async (line) => {
    expect(await warningsOf(line)).toEqual([]);
  });

  it.each([
    ['--listen-client-urls=http://0.0.0.0:2379', /0\.0\.0\.0:2379 to clients, which no other machine can dial/],
    ['--listen-peer-urls=http://[::]:2380', /\[::\]:2380 to members, which no other machine can dial/],
    ['--listen-peer-urls=http://192.0.2.1:2380', /localhost:2379 to clients, which other machines, such as 192/],
    [
      `${peer('http://localhost:2380')} --initial-cluster=default=http://localhost:2380,b=http://good:2380`,
      /localhost:2380 to members, which other machines, such as good, cannot reach/,
    ],
    ['--advertise-client-urls=http://192.0.2.1:2379', /but listens at http:\/\/localhost:2379/],
    ['--advertise-client-urls=http://unknown:2379', /but listens at http:\/\/localhost:2379/],
    ['--advertise-client-urls=http://localhost:4001', /but listens at http:\/\/localhost:2379/],
    [`${peer('http://192.0.2.1:2380')} --initial-advertise-peer-urls=http://other:2380`, /but listens at/],
    [`${peer('http://0.0.0.0:2380')} --initial-advertise-peer-urls=http://192.0.2.9:2380`, /not one of its addresses/],
    [peer('http://debian:2380'), /that name means 127\.0\.1\.1.*--listen-peer-urls to http:\/\/0\.0\.0\.0:2380/],
  ])('is warned of with %j', async (line, warning) => {
    expect(await warningsOf(line)).toEqual([expect.stringMatching(warning)]);
  });
});

it.each([
  ['', []],
  ['--auto-tls', ['--listen-client-urls']],
  ['--peer-auto-tls', ['--listen-peer-urls']],
  ['--auto-tls --listen-client-urls https://127.0.0.1:2379,http://127.0.0.1:2381', []],
  ['--peer-auto-tls --initial-advertise-peer-urls https://127.0.0.1:2380', []],
])('a certificate for a port without an https URL gets a warning: "%s"', async (line, flags) => {
  const warnings = await configWarnings(configOf(line));
  expect(warnings).toEqual(flags.map((flag) => ({ code: 'unencrypted-port', text: expect.stringContaining(flag) })));
});
