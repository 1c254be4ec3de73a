import { describe, expect, it } from 'vitest';
import {
  type ConfChange,
  type ConfChangeSingle,
  ConfChangeTransition,
  ConfChangeType,
  type ConfState,
  decodeConfChange,
  EMPTY_CONF_STATE,
  EntryType,
  encodeConfChange,
  nextConfState,
} from '../src/index.js';
import { confChange, Network } from './network.js';

const { JointExplicit } = ConfChangeTransition;
const add = (nodeId: number): ConfChangeSingle => ({ type: ConfChangeType.AddNode, nodeId });
const remove = (nodeId: number): ConfChangeSingle => ({ type: ConfChangeType.RemoveNode, nodeId });
const of = (...voters: number[]): ConfState => ({ ...EMPTY_CONF_STATE, voters });
const decode = (data: Uint8Array): ConfChange =>
  decodeConfChange({ index: 7, term: 1, type: EntryType.ConfChangeV2, data });

describe('an illegal configuration', () => {
  it.each<[Partial<ConfState>, string]>([
    [{ voters: [0, 1] }, 'member id 0 is not a positive integer'],
    [{ voters: [1, 1.5] }, 'member id 1.5 is not a positive integer'],
    [{ learners: [1] }, 'learner 1 is a voter too'],
    [{ votersOutgoing: [2], learners: [2] }, 'learner 2 is a voter too'],
    [{ learnersNext: [2] }, '2 is to become a learner, but is no outgoing voter'],
    [{ votersOutgoing: [1], learnersNext: [1] }, '1 is to become a learner, but is an incoming voter'],
    [{ autoLeave: true }, 'a configuration that is not joint cannot be left'],
    [{ voters: [], learners: [1] }, 'there are no voters'],
    [{ voters: [], votersOutgoing: [1] }, 'there are no voters'],
  ])('%j stops the start: %s', (confState, reason) => {
    expect(() => Network.of([1], {}, confState)).toThrow(`configuration at 10: ${reason}`);
  });

  it.each([
    ["can't make a zero-voter config joint", of(), confChange([add(1), add(2)])],
    ['removed all voters', of(1, 2), confChange([remove(1), remove(2)])],
    ['member id -1 is not a positive integer', of(1), confChange([add(-1)])],
  ])('is not reached by a change: %s', (reason, from, change) => {
    expect(nextConfState(from, change)).toEqual({ ok: false, reason });
  });

  it('does not result from a change of member 0, which is ignored', () => {
    expect(nextConfState(of(1), confChange([add(0)]))).toEqual({ ok: true, confState: of(1), fresh: [] });
  });
});

describe('the encoding of a change', () => {
  const many = (count: number): ConfChange => confChange(new Array<ConfChangeSingle>(count).fill(add(1)));

  it.each([
    ['a negative id', confChange([add(-1)]), 'v2'],
    ['a fractional id', confChange([add(1.5)]), 'v2'],
    ['a transition in the old format', confChange([add(1)], JointExplicit), 'v1'],
    ['more changes than it can count', many(65_536), 'v2'],
  ] as const)('refuses %s', (_, change, format) => {
    expect(() => encodeConfChange(change, format)).toThrow(expect.objectContaining({ code: 'malformed-conf-change' }));
  });

  it('holds 65,535 changes', () => {
    expect(encodeConfChange(many(65_535), 'v2').length).toBe(4 + 65_535 * 9);
  });

  it('tells leaving a joint configuration from entering one without changes', () => {
    expect(encodeConfChange(confChange([]), 'v2').length).toBe(0);
    const enter = decode(encodeConfChange(confChange([], JointExplicit), 'v2'));
    expect(nextConfState(of(1), enter)).toMatchObject({ ok: true, confState: { votersOutgoing: [1] } });
  });

  it('names the entry that cannot be decoded', () => {
    const message = 'entry 7: 2 bytes are not a config change';
    expect(() => decode(Uint8Array.of(1, 0))).toThrow(
      expect.objectContaining({ code: 'malformed-conf-change', message }),
    );
  });
});
