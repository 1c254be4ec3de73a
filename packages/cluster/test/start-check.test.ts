import { mkdir } from 'node:fs/promises';
import { promisify } from 'node:util';
import { systemDisk as disk } from '@understudy/store';
import { WalLevel } from '@understudy/wal-level';
import { describe, expect, it } from 'vitest';
import { dataDirectoryOf } from '../src/directory/data-directory.js';
import { knownMembers, writeKnownMembers } from '../src/directory/known-members.js';
import { readAddresses, writeAddresses } from '../src/identity/address-file.js';
import { StartCheck } from '../src/member/identity/start-check.js';
import type { IdentityOptions } from '../src/member/local-machine.js';
import { formatId } from '../src/records/member-id.js';
import type { MemberState } from '../src/tables/member-state.js';
import { CLUSTER_ID, dials, HERE, optionsWith, otherMachine, stateOf, voter } from './other-machines.js';

const PLAN = { kind: 'restart', memberId: 1, clusterId: CLUSTER_ID, bootstrap: [], contacts: [] } as const;

/** The directory of member 1, which was last used at `home`. The voters from 2 on are at `peers`. */
async function directory(home: string, ...peers: string[]) {
  const options = await optionsWith({});
  const { member, wal } = dataDirectoryOf(options.dataDir);
  const withLog = async <T>(use: (log: WalLevel) => T): Promise<Awaited<T>> => {
    const log = await WalLevel.open({ directory: wal }, { identity: PLAN });
    try {
      return await use(log);
    } finally {
      await promisify(log.close).call(log);
    }
  };
  await mkdir(wal, { recursive: true });
  const { directoryId } = await withLog((log) => log.identity);
  const votersWith = (url: string) => [voter(1, url, directoryId), ...peers.map((peer, at) => voter(at + 2, peer))];
  const voters = votersWith(home);
  const state = stateOf(voters) as unknown as MemberState;
  await writeKnownMembers(member, knownMembers(1, voters, state.confState));
  await writeAddresses(options.dataDir, { present: [home], former: [] }, disk);

  const begin = (given: Partial<IdentityOptions> = {}) =>
    StartCheck.begin({ disk, dials, options: { ...options, ...given } });
  const start = async (given: Partial<IdentityOptions> = {}): Promise<string> => {
    const check = await begin(given);
    const original = await withLog((log) => check.beforeStart(log, state, PLAN));
    if (original !== undefined) return `stands by for ${original.url}`;
    return check.address.isNew ? 'waits' : 'starts';
  };
  return { voters, votersWith, begin, start, addresses: () => readAddresses(options.dataDir, disk) };
}

it('one of several voters restarts in place without asking anybody', async () => {
  const peer = await otherMachine();
  expect(await (await directory(HERE, peer.url)).start()).toBe('starts');
  expect(peer.requests).toBe(0);
});

it('an image of an only voter is refused in place if its cluster has grown since', async () => {
  const peer = await otherMachine();
  const { start, voters } = await directory(HERE);
  peer.runs(2, [...voters, voter(2, peer.url)]);
  await expect(start({ namedUrls: [peer.url], mayJoin: true })).rejects.toThrow('voters that were never added here');
});

it('a machine that was still starting at its named address counts as named', async () => {
  const [name, clone] = [await otherMachine(), await otherMachine()];
  const { start, voters } = await directory(clone.url);
  name.starts(clone.url);
  clone.runs(1, voters);
  expect(await start({ namedUrls: [name.url], mayJoin: true })).toBe(`stands by for ${clone.url}`);
});

describe('one of several voters at a new address', () => {
  async function moved() {
    const [home, peer] = [await otherMachine(), await otherMachine()];
    const own = await directory(home.url, peer.url);
    peer.runs(2, own.voters);
    return { ...own, home, peer };
  }

  it('is refused before its log is opened if its configuration names no machine', async () => {
    const { begin, addresses, home, peer } = await moved();
    await expect(begin()).rejects.toThrow(`runs at ${peer.url}, which the configuration does not name`);
    expect(await addresses()).toEqual({ present: [home.url], former: [] });
  });

  it('starts and records the move if its configuration names a member', async () => {
    const { start, addresses, home, peer } = await moved();
    expect(await start({ namedUrls: [peer.url] })).toBe('starts');
    expect(await addresses()).toEqual({ present: [HERE], former: [home.url] });
  });

  it('starts if its cluster lists it there', async () => {
    const { start, peer, votersWith } = await moved();
    peer.runs(2, votersWith(HERE));
    expect(await start()).toBe('starts');
  });

  it('starts if its old address still leads to this process', async () => {
    const { start, home, voters } = await moved();
    home.runs(1, voters, {}, HERE);
    expect(await start()).toBe('starts');
  });

  it('waits if the machines of its configuration are down', async () => {
    const { start } = await moved();
    expect(await start({ namedUrls: [(await otherMachine()).url] })).toBe('waits');
  });

  it('is refused if its original runs at an address that only the cluster knows', async () => {
    const { begin, peer, votersWith } = await moved();
    const original = await otherMachine();
    peer.runs(2, votersWith(original.url));
    original.runs(1, votersWith(original.url));
    await expect(begin({ namedUrls: [peer.url], mayJoin: true })).rejects.toThrow(`already runs at ${original.url}`);
  });
});

describe('an only voter at a new address', () => {
  it('starts if another cluster has its old address', async () => {
    const home = await otherMachine();
    const { start, voters } = await directory(home.url);
    home.runs(1, voters, { clusterId: formatId(8) });
    expect(await start()).toBe('starts');
  });

  it('is refused beside its original, unless it is told to join that', async () => {
    const home = await otherMachine();
    const { begin, start, voters, addresses } = await directory(home.url);
    home.runs(1, voters);
    await expect(begin({ mayJoin: true })).rejects.toThrow('one of the two is a copy');
    await expect(begin({ namedUrls: [home.url] })).rejects.toThrow('one of the two is a copy');
    expect(await start({ namedUrls: [home.url], mayJoin: true })).toBe(`stands by for ${home.url}`);
    expect(await addresses()).toEqual({ present: [home.url], former: [] });
  });

  it('does not give up its data for another copy that it is told to join', async () => {
    const [home, copy] = [await otherMachine(), await otherMachine()];
    const { start, votersWith } = await directory(home.url);
    copy.runs(1, votersWith(copy.url));
    await expect(start({ namedUrls: [copy.url], mayJoin: true })).rejects.toThrow('one of the two is a copy');
  });
});
