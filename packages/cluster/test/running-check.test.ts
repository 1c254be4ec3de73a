import { systemDisk } from '@understudy/store';
import { expect, it, vi } from 'vitest';
import type { IdentityStatus } from '../src/member/identity/conflict-reports.js';
import { OwnAddress } from '../src/member/identity/own-address.js';
import { RunningCheck, type RunningCheckDeps } from '../src/member/identity/running-check.js';
import type { IdentityOptions } from '../src/member/local-machine.js';
import { formatId } from '../src/records/member-id.js';
import type { MemberRecord } from '../src/records/member-record.js';
import { CLUSTER_ID, dials, HERE, optionsWith, otherMachine, stateOf, voter } from './other-machines.js';

const SELF = voter(1, HERE);
const OTHER_CLUSTER = { clusterId: formatId(8) };

interface Scene extends Partial<IdentityOptions> {
  readonly leader: number;
  /** The term of the last entry: 1 if the member never had a leader. */
  readonly term?: number;
  readonly readBarrier?: () => Promise<number>;
}

/** The check of member 1, whose directory was last used at the address in its record. */
async function running(voters: MemberRecord[], { leader, term = 2, readBarrier = async () => 5, ...given }: Scene) {
  const options = await optionsWith(given);
  const identity = { clusterId: CLUSTER_ID, formerClusterId: 0, memberId: 1, directoryId: SELF.directoryId };
  const member = {
    id: 1,
    state: stateOf(voters),
    node: { leader, isLeader: leader === 1, readBarrier, status: () => ({ confIndex: 1 }) },
    log: { identity, recovering: null, firstIndex: () => 1, lastIndex: () => 5, term: () => term },
    founding: { founders: {} },
    foundAt: vi.fn(),
    meet: vi.fn(),
  };
  const status: IdentityStatus = { secondLeader: null };
  const address = new OwnAddress(systemDisk, options, { present: voters[0]?.peerUrls ?? [], former: [] });
  const logger = { debug: vi.fn(), info: vi.fn(), warn: vi.fn(), error: vi.fn() };
  const seen = { member, status, address, logger, standBy: vi.fn(), updateUrls: vi.fn() };
  const deps = { ...seen, dials, endpoint: { caller: null }, isLeaving: () => false };
  const check = new RunningCheck(deps as unknown as RunningCheckDeps, options);
  const round = async (): Promise<void> => {
    vi.advanceTimersByTime(5 * options.electionTimeoutMs);
    if (check.tick()) await check.run();
  };
  return { ...seen, check, round };
}

/** An only voter whose configuration names the cluster that has grown from its directory. */
async function image(scene: Partial<Scene> = {}) {
  const other = await otherMachine();
  other.runs(2, [SELF, voter(2, other.url)]);
  return { other, ...(await running([SELF], { leader: 1, namedUrls: [other.url], mayJoin: true, ...scene })) };
}

it('a follower with a leader asks nobody', async () => {
  const peer = await otherMachine();
  await (await running([SELF, voter(2, peer.url)], { leader: 2, namedUrls: [peer.url] })).round();
  expect(peer.requests).toBe(0);
});

it('a member that has enabled TLS does not ask its own port without TLS', async () => {
  const [own, peer] = [await otherMachine(), await otherMachine()];
  const peerUrls = [own.url.replace('http:', 'https:')];
  await (await running([voter(1, own.url), voter(2, peer.url)], { leader: 2, peerUrls })).round();
  expect(own.requests).toBe(0);
});

it('an only voter keeps its data beside a second leader, and reports it until it is gone', async () => {
  const { other, round, status, standBy, logger } = await image();
  await round();
  await round();
  expect(status.secondLeader).toEqual({ detail: expect.stringContaining(other.url), isAhead: true });
  expect(logger.error).toHaveBeenCalledOnce();
  other.runs(2, [voter(2, other.url)], OTHER_CLUSTER);
  await round();
  expect(status).toEqual({ secondLeader: null, separateClusters: expect.stringContaining(other.url) });
  expect(standBy).not.toHaveBeenCalled();
});

it('a second leader is ahead only if it was named, and stays so while the named machine restarts', async () => {
  const [named, other] = [await otherMachine(), await otherMachine()];
  const voters = [{ ...SELF, peerUrls: [HERE, other.url] }, voter(2, other.url), voter(3, named.url)];
  const { round, status } = await running(voters.slice(0, 1), { leader: 1, namedUrls: [named.url], mayJoin: true });
  const seen = [];
  for (const step of [() => other.runs(2, voters), () => named.runs(3, voters), () => named.starts(named.url)]) {
    step();
    await round();
    seen.push(status.secondLeader?.isAhead);
  }
  expect(seen).toEqual([false, true, true]);
});

it.each([true, false])('an image stands by only if its host may give up data: %s', async (autoRecover) => {
  const { round, standBy } = await image({ arbiter: { autoRecover } });
  await round();
  expect(standBy).toHaveBeenCalledTimes(autoRecover ? 1 : 0);
});

it('an only voter that cannot confirm its leadership draws no conclusion', async () => {
  const { round, status } = await image({ readBarrier: () => Promise.reject(new Error('no quorum')) });
  await round();
  expect(status.secondLeader).toBeNull();
});

it('a stopped check drops the answers to its survey', async () => {
  const { round, check, status } = await image();
  const pending = round();
  check.stop();
  await pending;
  expect(status.secondLeader).toBeNull();
});

it.each([
  { term: 1, peerLeads: false, strangerLeads: true, joins: true },
  { term: 2, peerLeads: false, strangerLeads: true, joins: false },
  { term: 1, peerLeads: true, strangerLeads: true, joins: false },
  { term: 1, peerLeads: false, strangerLeads: false, joins: false },
])('a member joins a working cluster only if its own never had a leader: %j', async ({ term, joins, ...leads }) => {
  const [peer, stranger] = [await otherMachine(), await otherMachine()];
  const voters = [SELF, voter(2, peer.url)];
  peer.runs(2, voters, leads.peerLeads ? {} : { leaderId: '' });
  stranger.runs(3, [voter(3, stranger.url)], { ...OTHER_CLUSTER, ...(leads.strangerLeads ? {} : { leaderId: '' }) });
  const { round, standBy } = await running(voters, { leader: 0, term, namedUrls: [stranger.url], mayJoin: true });
  await round();
  expect(standBy.mock.calls.map(([, why]) => why)).toEqual(
    joins ? [`the other machines are cluster ${formatId(8)}`] : [],
  );
});

it.each([true, false])('a peer is dialled at a new address only if its directory is known: %s', async (isKnown) => {
  const [before, now] = [await otherMachine(), await otherMachine()];
  const voters = [SELF, voter(2, before.url, isKnown ? undefined : '')];
  now.runs(2, voters, { leaderId: '' });
  const { round, member } = await running(voters, { leader: 0, namedUrls: [now.url] });
  await round();
  expect(member.foundAt).toHaveBeenCalledWith(new Map(isKnown ? [[2, now.url]] : []));
});

it.each([
  { isNamed: true, isCopy: false, waits: false },
  { isNamed: true, isCopy: true, waits: true },
  { isNamed: false, isCopy: false, waits: true },
])('a moved member waits until it is invited and sees no fork: %j', async ({ isNamed, isCopy, waits }) => {
  const [home, peer] = [await otherMachine(), await otherMachine()];
  const voters = [voter(1, home.url), voter(2, peer.url)];
  peer.runs(2, voters);
  if (isCopy) home.runs(1, voters);
  const { round, address, member } = await running(voters, { leader: 0, namedUrls: isNamed ? [peer.url] : [] });
  await round();
  expect(address.isNew).toBe(waits);
  expect(member.foundAt.mock.lastCall?.[0].get(2)).toBe(waits ? undefined : peer.url);
});

it('a moved member publishes its address once it has a leader', async () => {
  const [home, peer] = [await otherMachine(), await otherMachine()];
  const { round, updateUrls } = await running([voter(1, home.url), voter(2, peer.url)], { leader: 2 });
  await round();
  expect(updateUrls.mock.calls).toEqual([[[HERE]]]);
});
