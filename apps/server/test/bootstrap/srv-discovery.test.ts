import type { SrvRecord } from 'node:dns';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { dataDirectoryOf } from '@understudy/cluster/internal/directory';
import { systemDisk } from '@understudy/store';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { withDiscovered } from '../../src/bootstrap/sources/discovered-cluster.js';
import { awaitSrvPeers, refreshSrvPeers, type SrvDeps } from '../../src/bootstrap/sources/srv.js';
import { localAddressFor } from '../../src/config/address-facts.js';
import { type ParsedFlags, parseCommandLine } from '../../src/config/command-line.js';
import { resolveConfig } from '../../src/config/config.js';
import { findOwnHost } from '../../src/config/discovered-hosts.js';
import { optionsOfFlags } from '../../src/config/flag-options.js';
import { lookUpPeers, type SrvConfig, type SrvResolver, srvFlags } from '../../src/config/srv-discovery.js';
import { SYSTEM_DIAL } from '../../src/net/dial.js';

function flagsOf(...argv: string[]): ParsedFlags {
  const parsed = parseCommandLine(argv, {}, '0.0.0');
  if (parsed.kind !== 'run') throw new Error('not a run');
  return parsed.flags;
}

const PLAIN = '_etcd-server._tcp.example.com';
const SECURE = '_etcd-server-ssl._tcp.example.com';
const records: readonly SrvRecord[] = [
  { name: 'c.example.', port: 2380, priority: 1, weight: 5 },
  { name: 'b.example.', port: 2380, priority: 0, weight: 1 },
  { name: 'A.example', port: 2380, priority: 1, weight: 5 },
  { name: 'd.example', port: 2380, priority: 0, weight: 9 },
];
const URLS = ['d', 'b', 'a', 'c'].map((host) => `http://${host}.example:2380`);

/** By name: the records, or the code of an error. */
type Zone = Record<string, readonly SrvRecord[] | 'ESERVFAIL' | 'silent'>;

function resolver(zone: Zone): SrvResolver {
  return async (name) => {
    const found = zone[name] ?? 'ENOTFOUND';
    if (found === 'silent') return new Promise(() => undefined);
    if (typeof found === 'string') throw Object.assign(new Error(found), { code: found });
    return found;
  };
}

async function peersIn(zones: readonly Zone[], ...argv: string[]): Promise<readonly string[]> {
  const srv = srvFlags(optionsOfFlags(flagsOf('--discovery-srv=example.com', ...argv))) as SrvConfig;
  return (await lookUpPeers(srv, zones.map(resolver))).urls;
}

it('gives every machine the same list, in whatever order DNS returns the records', async () => {
  expect(await peersIn([{ [PLAIN]: records }])).toEqual(URLS);
  expect(await peersIn([{ [PLAIN]: [...records].reverse() }])).toEqual(URLS);
});

it('uses the suffix of --discovery-srv-name, and the search list if the name has no records', async () => {
  const zone = { '_etcd-server-two._tcp.example.com': records.slice(0, 1), [PLAIN]: records };
  expect(await peersIn([zone], '--discovery-srv-name=two')).toEqual(['http://c.example:2380']);
  expect(await peersIn([{}, zone])).toEqual(URLS);
  expect(await peersIn([{ [SECURE]: 'ESERVFAIL' }, zone])).toEqual(URLS);
});

describe('a first start', () => {
  let zone: Zone;
  let hosts: Record<string, string[]>;
  let members: { peerUrls: string[] }[];
  let warnings: string[];
  const deps: SrvDeps = {
    logger: { info: () => undefined, warn: (text: string) => warnings.push(text) } as never,
    onWait: () => undefined,
    lookUp: (srv) => lookUpPeers(srv, [resolver(zone)]),
    addresses: async (host) => hosts[host] ?? (host.endsWith('example') ? [] : [host]),
    ask: async () => (members.length === 0 ? [] : [{ members } as never]),
  };
  const configOf = (...argv: string[]) =>
    resolveConfig(flagsOf('--discovery-srv=example.com', '--listen-peer-urls=http://10.0.0.2:2380', ...argv), false);
  const start = (...argv: string[]) => awaitSrvPeers(deps, configOf(...argv), configOf(...argv).srv as SrvConfig);
  const asFounder = {
    join: URLS,
    advertisePeerUrls: ['http://b.example:2380'],
    initialCluster: URLS.map((url) => ({ peerUrls: [url] })),
  };

  beforeEach(() => {
    vi.useFakeTimers();
    zone = { [PLAIN]: records };
    hosts = Object.fromEntries(['a', 'b', 'c', 'd'].map((name, at) => [`${name}.example`, [`10.0.0.${at + 1}`]]));
    [members, warnings] = [[], []];
  });
  afterEach(() => void vi.useRealTimers());

  it('finds its record by address, and takes its name', async () => {
    expect(await start()).toMatchObject(asFounder);
    const elsewhere = await start('--listen-peer-urls=http://10.0.0.2:2381');
    expect(elsewhere).toEqual({ join: URLS, advertisePeerUrls: ['http://10.0.0.2:2381'], initialCluster: [] });
  });

  it.each(['ESERVFAIL', 'silent', records] as const)(
    'does not need the name of the other scheme: %#',
    async (other) => {
      zone[SECURE] = other;
      const started = start();
      await vi.advanceTimersByTimeAsync(7000);
      expect(await started).toMatchObject(asFounder);
    },
  );

  it('keeps a record whose name does not resolve, so that all machines have the same founders', async () => {
    delete hosts['c.example'];
    expect(await start()).toMatchObject(asFounder);
  });

  it('waits for DNS, and says each reason once', async () => {
    const steps = [
      () => Object.assign(zone, { [PLAIN]: 'ESERVFAIL', [SECURE]: records }),
      () => Object.assign(zone, { [PLAIN]: [], [SECURE]: [] }),
      () => Object.assign(zone, { [PLAIN]: records.slice(1) }),
      () => Object.assign(zone, { [PLAIN]: records }) && Object.assign(hosts, { 'b.example': [] }),
      () => Object.assign(hosts, { 'b.example': ['10.0.0.2'] }),
    ];
    let started: ReturnType<typeof start> | undefined;
    for (const step of steps) {
      step();
      started ??= start('--bootstrap-expect=4');
      await vi.advanceTimersByTimeAsync(5000);
    }
    expect(await started).toMatchObject(asFounder);
    expect(warnings.map((text) => text.replace('waiting for the machines of --discovery-srv: ', ''))).toEqual([
      `could not look up ${PLAIN}: ESERVFAIL`,
      `there are no SRV records ${PLAIN} or ${SECURE}`,
      'the records name 3 of the 4 that are expected',
      'this machine may be one of them, but these names have no address: b.example',
    ]);
  });

  it('founds nothing if a cluster exists, and keeps the URL with which it was added', async () => {
    expect(await start('--initial-cluster-state=existing')).toMatchObject({ ...asFounder, initialCluster: [] });
    members = [{ peerUrls: ['http://10.0.0.2:2380'] }];
    expect(await start()).toEqual({ join: URLS, advertisePeerUrls: ['http://10.0.0.2:2380'], initialCluster: [] });
  });

  it('is refused if its record has the other scheme', async () => {
    zone = { [SECURE]: records };
    await expect(start()).rejects.toThrow('the records have this machine as https://b.example:2380');
  });

  it('is the only one that depends on DNS', async ({ onTestFinished }) => {
    const dataDir = await mkdtemp(join(tmpdir(), 'srv-'));
    onTestFinished(() => rm(dataDir, { recursive: true }));
    const { wal } = dataDirectoryOf(dataDir);
    await mkdir(wal, { recursive: true });
    await writeFile(join(wal, 'identity'), '');
    const config = configOf(`--data-dir=${dataDir}`);
    const ofMember = await withDiscovered({ ...deps, disk: systemDisk, dial: SYSTEM_DIAL }, config);
    expect(ofMember).toMatchObject({ join: config.advertisePeerUrls, initialCluster: [] });
    expect(await refreshSrvPeers(deps, config, config.srv as SrvConfig)).toMatchObject({ join: URLS });
    zone = { [PLAIN]: 'silent' };
    const ofStandby = refreshSrvPeers(deps, config, config.srv as SrvConfig);
    await vi.advanceTimersByTimeAsync(1000);
    expect(await ofStandby).toEqual({});
    const urls = ['--listen-client-urls=http://10.0.0.2:2379', '--listen-peer-urls=http://10.0.0.2:2380'];
    expect(
      await findOwnHost(optionsOfFlags(flagsOf('--discovery-srv=example.com', ...urls)), { patienceMs: 0 }),
    ).toEqual({
      peers: [],
      ownHost: null,
    });
  });
});

it('makes all peers initial members, unless --bootstrap-expect limits them; the others are standbys', () => {
  const urls = ['a', 'b', 'c', 'd'].map((host) => `http://${host}.example:2380`);
  const config = (...argv: string[]) =>
    resolveConfig(flagsOf('--discovery-srv=example.com', ...argv), false, { peers: urls, ownHost: null });
  const d = '--initial-advertise-peer-urls=http://d.example:2380';
  expect(config(d).initialCluster.map(({ peerUrls }) => peerUrls)).toEqual(urls.map((url) => [url]));
  expect(config(d, '--bootstrap-expect=3').initialCluster).toEqual([]);
  expect(config(d, '--bootstrap-expect=3').join).toEqual(urls);
  expect(() => config(d, '--join=http://a:1')).toThrow(/--discovery-srv: cannot be combined with/);
});

it('finds the address from which this machine reaches another, without sending anything', async () => {
  expect(await localAddressFor('http://127.0.0.1:9')).toBe('127.0.0.1');
});

it('listens on the address that the cluster can reach, if --join is the only flag', () => {
  const hosts = { peers: [], ownHost: '10.0.0.4' };
  const config = resolveConfig(flagsOf('--join=http://10.0.0.1:2379'), false, hosts);
  expect(config.advertisePeerUrls).toEqual(['http://10.0.0.4:2380']);
  expect(config.listenClientUrls).toEqual(['http://10.0.0.4:2379']);
  const own = '--listen-peer-urls=http://10.9.9.9:1';
  expect(resolveConfig(flagsOf(own), false, hosts).advertisePeerUrls).toEqual(['http://10.9.9.9:1']);
});
