import { expect, it } from 'vitest';
import { nextStep, type Situation, type Step } from '../../src/integrity/next-step.js';

const FOLLOWER: Situation = {
  corruption: { isWide: false, lacksCopies: false, missingBytes: 0 },
  hasMajority: false,
  lackingMs: 0,
  leader: 'healthy',
  leaderCorruptMs: null,
  stateBytes: 0,
  isFeedingPeer: false,
  successor: 0,
  isInstalling: false,
  canFetch: true,
  missingBytes: 0,
};
const WIDE = { corruption: { isWide: true, lacksCopies: false, missingBytes: 0 } };
const LACKING = { corruption: { isWide: false, lacksCopies: true, missingBytes: 0 }, lackingMs: 5000 };
const LOST = { corruption: 'lost' } as const;
const OUTVOTED = { corruption: 'outvoted', hasMajority: true } as const;

const CONTINUE: Step = { kind: 'wait', obstacle: '' };
const blocked = (text: string): Step => ({ kind: 'wait', obstacle: expect.stringContaining(text) });

it.each<[string, Partial<Situation>, Step]>([
  ['fetches a few records', {}, CONTINUE],
  ['takes a snapshot for wide damage', WIDE, { kind: 'take-snapshot' }],
  ['keeps its state without a healthy leader', { ...WIDE, leader: 'none' }, CONTINUE],
  ['keeps its state without space for a second one', { ...WIDE, missingBytes: 1 }, blocked('1 MiB more')],
  ['gives its peers time to provide a copy', { ...LACKING, lackingMs: 4999 }, CONTINUE],
  ['takes a snapshot if they provide none', LACKING, { kind: 'take-snapshot' }],
  ['lets a snapshot arrive', { ...LACKING, isInstalling: true }, CONTINUE],
  ['finishes the snapshot that it sends', { leader: 'self', successor: 2, isFeedingPeer: true }, CONTINUE],
  ['says that no copy is left', { ...LACKING, leader: 'none' }, blocked('no reachable member')],
  ['says that the version is too low', { ...LACKING, leader: 'none', canFetch: false }, blocked('version 5')],
  ['hands over to a healthy voter', { ...WIDE, leader: 'self', successor: 2 }, { kind: 'hand-over', to: 2 }],
  ['keeps the leadership and its state if all are corrupt', { ...WIDE, leader: 'self' }, CONTINUE],
  ['without a state waits for a healthy leader to send one', LOST, CONTINUE],
  ['without a state reassembles one otherwise', { ...LOST, leader: 'none' }, { kind: 'reassemble' }],
  [
    'without a large state gives it more time',
    { ...LOST, leader: 'none', leaderCorruptMs: 120_000, stateBytes: 2 ** 30 },
    CONTINUE,
  ],
  ['without a state gives a corrupt leader time', { ...LOST, leader: 'none', leaderCorruptMs: 29_999 }, CONTINUE],
  [
    'without a state does not wait for it for ever',
    { ...LOST, leader: 'none', leaderCorruptMs: 30_000 },
    { kind: 'reassemble' },
  ],
  [
    'says that its rebuild lacks space',
    { corruption: { isWide: false, lacksCopies: false, missingBytes: 1 } },
    blocked('1 MiB more'),
  ],
  ['without a state says that space is missing', { ...LOST, missingBytes: 3 * 2 ** 20 }, blocked('3 MiB more')],
  ['that is outvoted replaces its state', OUTVOTED, { kind: 'replace-outvoted' }],
  [
    'that is outvoted keeps its state while the majority is away',
    { ...OUTVOTED, hasMajority: false },
    blocked('majority'),
  ],
  ['that is outvoted keeps its state without a leader', { ...OUTVOTED, leader: 'none' }, blocked('majority')],
  ['that is outvoted keeps its state without space', { ...OUTVOTED, missingBytes: 1 }, blocked('1 MiB more')],
  [
    'that is outvoted does not finish the snapshot that it sends',
    { ...OUTVOTED, leader: 'self', successor: 2, isFeedingPeer: true },
    { kind: 'hand-over', to: 2 },
  ],
])('a corrupt member %s', (_, facts, step) => {
  expect(nextStep({ ...FOLLOWER, ...facts })).toEqual(step);
});
