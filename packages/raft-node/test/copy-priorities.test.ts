import { type Message, type RawNode, StateType } from '@understudy/raft-core';
import { expect, it } from 'vitest';
import { CopyPriorities } from '../src/learners/copy-priorities.js';

it('only a large probe of a peer that is an election timeout behind loses its entries', () => {
  const progress = [
    { id: 2, match: 3, state: 'probe' },
    { id: 3, match: 3, state: 'replicate' },
    { id: 4, match: 50, state: 'probe' },
  ];
  const raw = { state: StateType.Leader, commitIndex: 50, status: () => ({ progress }) } as unknown as RawNode;
  const timing = { electionTimeoutMs: 1000, electionTicks: 10 };
  const priorities = new CopyPriorities({ raw, learners: () => [], isLive: () => true }, timing);
  const entriesSent = (bytes = 10_000): number[] =>
    progress.map(({ id }) => {
      const entry = { index: 4, term: 1, type: 0, data: new Uint8Array(bytes) };
      const append = { to: id, entries: [entry] } as unknown as Message;
      priorities.trimProbe(append);
      return append.entries.length;
    });
  for (let tick = 0; tick < 10; tick++) priorities.tick();
  expect(entriesSent()).toEqual([1, 1, 1]);
  priorities.tick();
  expect(entriesSent()).toEqual([0, 1, 1]);
  expect(entriesSent(100)).toEqual([1, 1, 1]);
});
