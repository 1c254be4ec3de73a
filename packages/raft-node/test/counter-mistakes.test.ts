import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@understudy/testbed';
import { expect, onTestFinished, test, vi } from 'vitest';
import { startCounter } from '../examples/counter.js';
import { replace } from '../examples/replace.js';
import { ConfChangeTransition, ConfChangeType } from '../src/index.js';

type Counter = Awaited<ReturnType<typeof startCounter>>;

const until = <T>(check: () => T) => vi.waitUntil(check, { timeout: 20_000, interval: 10 });
const leaderOf = (...counters: Counter[]) => until(() => counters.find(({ node }) => node.isLeader));

async function expectRefused({ node }: Counter, refusal: string): Promise<void> {
  expect(await until(() => node.failure)).toMatchObject({ cause: { code: 'refused', refusal } });
  expect(node.term).toBeLessThanOrEqual(1);
}

/** A cluster of `size` members that has counted to 5. */
async function counted(size: number) {
  const root = await mkdtemp(join(tmpdir(), 'counter-'));
  const urls = (await freePorts(4)).map((port) => `http://127.0.0.1:${port}`);
  const warn = vi.spyOn(process, 'emitWarning').mockImplementation(() => {});
  const running: Counter[] = [];
  const stopAll = () => Promise.all(running.splice(0).map((counter) => counter.stop()));
  onTestFinished(async () => {
    await stopAll();
    await rm(root, { recursive: true });
    warn.mockRestore();
  });
  /** Starts a member whose list has the members `listed`. */
  const start = async (id: number, listed = [1, 2, 3], joins = false) => {
    const list = urls.map((url, position) => (listed.includes(position + 1) ? url : ''));
    const counter = await startCounter(id, list, join(root, String(id)), 'the secret of this test', joins);
    counter.node.removeAllListeners('fatal');
    running.push(counter);
    return counter;
  };
  const ids = [1, 2, 3].slice(0, size);
  for (const id of ids) await start(id, ids);
  await until(() => running.every(({ node }) => node.leader !== 0));
  await (await leaderOf(...running)).add(5);
  await stopAll();
  return { root, start, warn, wipe: (path: string) => rm(join(root, path), { recursive: true }) };
}

test('new members with a longer list wait for the old one, and then fail while it serves', async () => {
  const { start, warn } = await counted(1);
  const newcomers = [await start(2), await start(3)];
  await until(() => warn.mock.calls.some(([message]) => String(message).includes('this member is new')));
  const old = await start(1);
  for (const newcomer of newcomers) await expectRefused(newcomer, 'wrong-cluster');
  expect(await (await leaderOf(old)).add(1)).toBe(6);
}, 60_000);

test('wiped members fail although they are a majority, whether they bootstrap or join', async () => {
  const { start, wipe } = await counted(3);
  await Promise.all(['2', '3'].map(wipe));
  const wiped = [await start(2), await start(3, [1, 2, 3], true)];
  const intact = await start(1);
  for (const member of wiped) await expectRefused(member, 'wiped');
  expect(intact.node.failure).toBeNull();
}, 60_000);

test('a member that has lost only its log, or whose pins are damaged, does not start', async () => {
  const { root, start, wipe } = await counted(2);
  await wipe('1/log');
  await expect(start(1)).rejects.toMatchObject({ code: 'refused', refusal: 'wiped' });
  await writeFile(join(root, '2/peers'), '{"initial"');
  await expect(start(2)).rejects.toMatchObject({ code: 'invalid-options' });
}, 60_000);

test('a lost member is replaced by one that joins, which must not bootstrap or lose its disk either', async () => {
  const { start, wipe } = await counted(3);
  const listed = [1, 3, 4];
  const survivors = [await start(1, listed), await start(3, listed)];
  const mistaken = await start(4, listed);
  await expectRefused(mistaken, 'wrong-cluster');
  await mistaken.stop();
  await wipe('4');

  const joined = await start(4, listed, true);
  await replace((await leaderOf(...survivors)).node, 2, 4, AbortSignal.timeout(20_000));
  await until(() => joined.node.confState.voters.includes(4));
  expect(await joined.add(1)).toBe(6);
  expect(joined.node.confState.voters).toEqual(listed);

  await joined.stop();
  await wipe('4');
  await expectRefused(await start(4, listed, true), 'wiped');
}, 60_000);

test('a learner joins beside a dead voter, and passes on that no other disk may have that id', async () => {
  const { start, wipe } = await counted(3);
  const listed = [1, 2, 3, 4];
  const survivors = [await start(1, listed), await start(2, listed)];
  const { node } = await leaderOf(...survivors);
  const index = await node.readBarrier();
  const changes = [{ type: ConfChangeType.AddLearnerNode, nodeId: 4 }];
  await node.changeMembership({ transition: ConfChangeTransition.Auto, changes, context: new Uint8Array() });
  const learner = await start(4, listed, true);
  await until(() => learner.node.appliedIndex >= index);
  expect(await learner.read()).toBe(5);

  await Promise.all(survivors.map((survivor) => survivor.stop()));
  await wipe('3');
  await expectRefused(await start(3, listed, true), 'wiped');
}, 60_000);
