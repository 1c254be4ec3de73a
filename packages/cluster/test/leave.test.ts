import { expect, it } from 'vitest';

import { type LeaveOptions, leaveCluster } from '../src/machine/leave.js';
import { outcomeAfter } from './fake-clock.js';
import { scriptedMember } from './scripted-member.js';

interface Situation extends Partial<LeaveOptions> {
  /** The modes that come before the member. */
  readonly before?: readonly unknown[];
  readonly voters?: number;
  readonly isFinal?: boolean;
  readonly isRemoved?: boolean;
}

const standbyThatIs = (kind: string) => ({
  kind: 'standby',
  loop: { registered: true, leave: () => undefined },
  ended: Promise.resolve({ kind }),
});

it.each<[string, string, Situation]>([
  ['is in no cluster', 'left', { before: ['none'] }],
  ['has stopped as a member', 'ended', { before: ['ended'] }],
  ['unregisters', 'left', { before: [standbyThatIs('stopped')] }],
  ['is activated while it unregisters', 'leave-timed-out', { before: [standbyThatIs('activated'), 'changing'] }],
  ['is not removed in time', 'leave-timed-out', {}],
  ['is the only one to know of its removal', 'unconfirmed', { isRemoved: true }],
  ['is refused', 'leave-refused', { isFinal: true }],
  ['is refused as the only voter', 'last-voter', { isFinal: true, voters: 1 }],
  ['expects a successor', 'leave-timed-out', { isFinal: true, whyKeepTrying: async () => 'one is starting' }],
  ['gives up', 'leave-refused', { whyGiveUp: () => 'aborted' }],
])(
  'the departure of a machine that %s is `%s`',
  async (_, kind, { before = [], voters = 3, isFinal, isRemoved, ...options }) => {
    const { member, node } = await scriptedMember({ voters });
    if (isRemoved) await node.remove(1);
    const modes = [...before];
    const mode = { kind: 'peer', memberId: 1, member, askToLeave: async () => ({ text: 'not yet', isFinal }) };
    const machine = { logger: member.logger, options: member.config };
    const departure = leaveCluster(machine as never, () => (modes.shift() ?? mode) as never, {
      timeoutMs: 1000,
      whyGiveUp: () => null,
      ...options,
    });
    expect(await outcomeAfter(1000, departure)).toMatchObject({ kind });
  },
);
