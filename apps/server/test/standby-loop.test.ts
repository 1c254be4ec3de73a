import { newStandbyInfo } from '@understudy/data-dir';
import { expect, it } from 'vitest';
import { StandbyLoop, type StandbyMachine } from '../src/standby/standby-loop.js';
import { createLogger } from '../src/telemetry/logger.js';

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
        logger: createLogger('s', 'silent', 'json'),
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
