// The proposals that the work of `whileLeader` makes.

import { EventEmitter, once } from 'node:events';
import { RaftNode, RaftNodeError } from '@understudy/raft-node';
import { expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import type { RunningReplica } from '../../src/index.js';
import { MemberMode } from '../../src/machine/member-mode.js';
import { type Bank, balanceAt, leaderOf, PATIENT, startBank, startBanks } from '../bank.js';
import { machines, PATIENCE, Words } from '../machines.js';
import { onlyVoter } from '../running-member.js';

const ALONE = { policy: { activeSize: 1 } };
const ENDED = { code: 'not-leader', outcome: 'not-applied', message: expect.stringContaining('{ unguarded: true }') };

/** Starts work that returns at once, and leaves a timer behind. `inWork` runs a function from that timer. */
async function lead(replica: Bank | RunningReplica<Words>) {
  const abort = new AbortController();
  const waiting: (() => void)[] = [];
  const begun = Promise.withResolvers<{ signal: AbortSignal; propose: Bank['propose'] }>();
  let timer: NodeJS.Timeout | undefined;
  const ended = (replica as Bank).whileLeader((leadership) => {
    timer = setInterval(() => waiting.shift()?.(), 1);
    begun.resolve(leadership);
  }, abort);
  onTestFinished(() => {
    abort.abort();
    clearInterval(timer);
  });
  return {
    ...(await begun.promise),
    end: () => {
      abort.abort();
      return ended;
    },
    inWork: <Value>(work: () => Promise<Value>) =>
      new Promise<Value>((resolve) => void waiting.push(() => resolve(work()))),
  };
}

/** Three voters, and a function that makes another one lead. */
async function threeBanks() {
  const open = vi.spyOn(MemberMode.prototype, 'open');
  onTestFinished(() => void vi.restoreAllMocks());
  const all = await startBanks((await machines(3)).slice(0, 3));
  const nodes = (open.mock.contexts as MemberMode[]).map(({ member }) => member.node as RaftNode);
  const leader = await leaderOf(all);
  const node = nodes.find(({ isLeader }) => isLeader) as RaftNode;
  const next = nodes.find((one) => one !== node) as RaftNode;
  const other = all.find((one) => one !== leader) as Bank;
  async function transfer(from = node, to = next): Promise<void> {
    await from.transferLeadership(to.id);
    await expect.poll(() => to.isLeader && !from.isLeader, PATIENCE).toBe(true);
  }
  return { leader, other, node, transfer, transferBack: () => transfer(next, node) };
}

it('a timer of the work proposes only in its own leadership, and a refused proposal uses up no id', async () => {
  const { leader, other, transfer, transferBack } = await threeBanks();
  const { inWork } = await lead(leader);
  expect(await inWork(() => leader.propose('deposit', 1, { id: 'early' }))).toEqual({ balance: 1 });
  await transfer();
  await other.propose('deposit', 10, { id: 'by the successor' });

  await expect(inWork(() => leader.propose('deposit', 100))).rejects.toMatchObject(ENDED);
  await expect(inWork(() => leader.propose('deposit', 100, { id: 'late' }))).rejects.toMatchObject(ENDED);
  expect(await inWork(() => leader.propose('deposit', 100, { id: 'early' }))).toEqual({ balance: 1 });
  expect(await inWork(() => leader.propose('deposit', 100, { id: 'by the successor' }))).toEqual({ balance: 11 });
  expect(await inWork(() => leader.propose('deposit', 2, { unguarded: true }))).toEqual({ balance: 13 });
  expect(await leader.propose('deposit', 3, { id: 'late' })).toEqual({ balance: 16 });

  await transferBack();
  await expect(inWork(() => leader.propose('deposit', 100))).rejects.toMatchObject(ENDED);
  expect(await balanceAt(other)).toBe(16);
});

it('a proposal that reaches the node after the loss is not forwarded to the next leader', async () => {
  const { leader, other, node, transfer } = await threeBanks();
  const { inWork } = await lead(leader);
  await inWork(() => leader.propose('deposit', 1));
  // As if the process had been paused between the check of the guard and the append.
  vi.spyOn(node, 'propose').mockImplementationOnce(async (entry, options) => {
    await transfer();
    return RaftNode.prototype.propose.call(node, entry, options);
  });
  await expect(inWork(() => leader.propose('deposit', 100))).rejects.toMatchObject(ENDED);
  expect(await balanceAt(other)).toBe(1);
});

it.each([
  [true, { value: { balance: 5 } }],
  [false, { reason: { code: 'not-leader', outcome: 'unknown' } }],
])('if an unanswered attempt before the end was applied (%s), the call reports %j', async (isApplied, settled) => {
  const replica = await startBank((await machines(1))[0], ALONE);
  const { inWork, end } = await lead(replica);
  await inWork(() => replica.propose('deposit', 0));
  const { propose } = RaftNode.prototype;
  const spy = vi.spyOn(RaftNode.prototype, 'propose').mockImplementationOnce(async function (this: RaftNode, ...all) {
    if (isApplied) await propose.apply(this, all);
    await end();
    throw new RaftNodeError('lost', 'no answer', { outcome: 'unknown' });
  });
  onTestFinished(() => spy.mockRestore());
  expect(await Promise.allSettled([inWork(() => replica.propose('deposit', 5))])).toMatchObject([settled]);
  expect(await balanceAt(replica)).toBe(isApplied ? 5 : 0);
});

it("the work's own propose is guarded wherever it is called, and so are the listeners of its signal", async () => {
  const replica = await startBank((await machines(1))[0], ALONE);
  const { propose, signal, end } = await lead(replica);
  expect(await propose('deposit', 1)).toEqual({ balance: 1 });
  const reported = new Promise((resolve) => signal.addEventListener('abort', () => resolve(replica.propose('gamble'))));
  await Promise.all([end(), expect(reported).rejects.toMatchObject(ENDED)]);
  await expect(propose('deposit', 100)).rejects.toMatchObject(ENDED);
  expect(await propose('deposit', 1, { unguarded: true })).toEqual({ balance: 2 });
  void replica.whileLeader((leadership) => expectTypeOf(leadership.propose).toEqualTypeOf<Bank['propose']>());
});

it('commands as bytes are guarded too, but not those for another replica', async () => {
  const { voter } = await onlyVoter();
  const other = await startBank((await machines(1))[0], ALONE);
  const { inWork, end } = await lead(voter.replica);
  await inWork(() => voter.add('early'));
  await end();
  await expect(inWork(() => voter.add('late'))).rejects.toMatchObject(ENDED);
  expect(await inWork(() => other.propose('deposit', 1))).toEqual({ balance: 1 });
  expect(await inWork(() => voter.words())).toEqual(['early']);
});

it("the replica's own callbacks do not inherit the guard of a proposal", async () => {
  const [machine] = await machines(1);
  const events = new EventEmitter();
  const state = () =>
    new (class extends Words {
      override apply(command: Parameters<Words['apply']>[0]): number {
        events.emit('applied');
        return super.apply(command);
      }
    })();
  await machine.start({ ...ALONE, state });
  await machine.replica.ready(PATIENT);
  const { inWork, end } = await lead(machine.replica);
  const followUp = new Promise((resolve) => events.once('applied', () => resolve(end().then(() => machine.add('b')))));
  await Promise.all([once(events, 'applied'), inWork(() => machine.add('a')), followUp]);
  expect(await machine.words()).toEqual(['a', 'b']);
});
