import { expect, it, onTestFinished, vi } from 'vitest';
import { newStandbyInfo } from '../src/directory/standby-info.js';
import type { StandbyMachine } from '../src/standby/contracts.js';
import { StandbyLoop } from '../src/standby/standby-loop.js';
import { spyLogger } from './fixtures.js';

it.each([
  ['none answers', 0],
  ['only one answers that knows no leader, as one that was removed while it was away', 1],
])(
  'a starting standby asks the machines of its flags, then members at peer URLs, then at client URLs: %s',
  async (_, answers) => {
    const member = { id: '0000000000000007', name: 'n7', peerUrls: ['http://a:2380'], clientUrls: ['http://a:2379'] };
    const rest = { isLearner: false, directoryId: 'd', registration: '' };
    const cluster = { clusterId: '0000000000000009', members: [{ ...member, ...rest }], leaderId: '', appliedIndex: 1 };
    const machine = {
      peerUrls: ['http://s:2380'],
      formerIds: [],
      join: ['http://b:2379'],
    } as unknown as StandbyMachine;
    const asked: (readonly string[])[] = [];
    const loop = new StandbyLoop(
      {
        logger: spyLogger(),
        link: () => Promise.reject(new Error('nobody leads')),
        save: async () => undefined,
        find: async (urls) => {
          asked.push(urls);
          if (asked.length === 3) loop.stop();
          return answers === 0 ? [] : [cluster];
        },
      },
      machine,
      newStandbyInfo(cluster),
    );
    expect(await loop.run()).toBeNull();
    expect(asked).toEqual([['http://b:2379'], ['http://a:2380'], ['http://a:2379']]);
  },
);

it.each([
  ['a member, on a new host', '7', 'b', 'new'],
  ['a member, under a new id', '8', 'a', 'new'],
  ['a machine that had left', '8', 'b', 'old'],
])(
  'a standby whose voters are down, and whose flags name a cluster recovered from %s',
  async (_, id, host, followed) => {
    const rest = { name: 'n', clientUrls: [], isLearner: false, directoryId: 'd', registration: '' };
    const members = [{ ...rest, id: '7', peerUrls: ['http://a:2380'] }];
    const own = { clusterId: 'old', members, leaderId: '', appliedIndex: 1 };
    const recovered = {
      ...own,
      clusterId: 'new',
      formerClusterId: 'old',
      members: [{ ...rest, id, peerUrls: [`http://${host}:2380`] }],
    };
    const machine = { peerUrls: [], formerIds: [], join: ['http://b:2379'] } as unknown as StandbyMachine;
    let searches = 0;
    const find = async () => {
      if (++searches > 3) loop.stop();
      return [recovered];
    };
    const logger = spyLogger();
    const link = () => Promise.reject(new Error('nobody leads'));
    const loop: StandbyLoop = new StandbyLoop(
      { logger, link, find, save: async () => undefined },
      machine,
      newStandbyInfo(own),
    );
    await loop.run();
    expect(loop.cluster?.clusterId).toBe(followed);
  },
);

it.each([
  [1000, 0],
  [6000, 1],
])('a standby that has waited %i ms for an election logs %i warnings', async (waitedMs, warnings) => {
  vi.useFakeTimers({ toFake: ['performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const cluster = { clusterId: '9', members: [], leaderId: '', appliedIndex: 1 };
  const machine = { peerUrls: [], formerIds: [], join: ['http://b:2379'] } as unknown as StandbyMachine;
  const logger = spyLogger();
  let rounds = 0;
  const find = async (urls: readonly string[]) => {
    if (urls.length === 0) return [];
    vi.advanceTimersByTime(waitedMs);
    if (++rounds === 3) loop.stop();
    return [cluster];
  };
  const link = () => Promise.reject(new Error('nobody leads'));
  const deps = { logger, link, find, save: async () => undefined };
  const loop: StandbyLoop = new StandbyLoop(deps, machine, newStandbyInfo(cluster));
  await loop.run();
  expect(logger.warn).toHaveBeenCalledTimes(warnings);
});
