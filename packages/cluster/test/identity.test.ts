/** The specification of the identity check: what another machine is, and what follows in each situation. */

import { describe, expect, it } from 'vitest';
import { actionFor, type IdentityAction, type Situation, type Situations } from '../src/identity/actions.js';
import {
  compareMembers,
  missingBoots,
  missingEntries,
  missingHistory,
  type Relation,
} from '../src/identity/compare.js';
import { type OwnIdentity, positionIn } from '../src/identity/identity.js';
import type { ClusterReport, MemberView } from '../src/records/member-view.js';

/** Each voter is `ID@HOST`, and its directory has the same id. The first one leads. */
function report(voters: string, more: Partial<ClusterReport> = {}): ClusterReport {
  const members = voters.split(' ').map((voter): MemberView => {
    const [id = '', host] = voter.split('@');
    const urls = { peerUrls: [`http://${host}:2380`], clientUrls: [`http://${host}:2379`] };
    return { ...urls, id, name: id, isLearner: false, directoryId: id, registration: '' };
  });
  const leaderId = members[0]?.id ?? '';
  return { clusterId: 'ours', founders: { self: 'self' }, members, leaderId, appliedIndex: 20, ...more };
}

const VOTER: OwnIdentity = {
  clusterId: 'ours',
  formerClusterId: null,
  founders: { self: 'self' },
  id: 'self',
  directoryId: 'self',
  history: null,
};

/** Its directory was last used at `home`, and its log ends at index 10. */
const ONLY_VOTER: OwnIdentity = {
  ...VOTER,
  history: {
    configIndex: 10,
    isMember: (id) => id === 'learner',
    wasRemoved: (id) => id === 'removed',
    origin: { peerUrls: ['http://home:2380'], lastIndex: 10 },
  },
};

const BEHIND = { appliedIndex: 9 };
const LEVEL = { appliedIndex: 10 };

it.each<[Relation, string, OwnIdentity, ClusterReport, authorId?: string]>([
  ['same', 'another voter', VOTER, report('b@b self@home')],
  ['same', 'a learner of an only voter', ONLY_VOTER, report('self@home'), 'learner'],
  ['same', 'a learner that has missed its demotion', ONLY_VOTER, report('learner@b self@home', LEVEL)],
  ['same', 'a voter that has missed its removal', ONLY_VOTER, report('removed@b self@home', BEHIND)],
  ['original', 'the same only voter, where this directory came from', ONLY_VOTER, report('self@home', LEVEL)],
  ['original', 'a cluster that has grown since the image', ONLY_VOTER, report('b@b self@home')],
  ['original', 'a cluster in which the learner votes by now', ONLY_VOTER, report('learner@b self@home')],
  ['original', 'a cluster that has replaced this member since the image', ONLY_VOTER, report('b@b')],
  ['fork', 'the same only voter at another address', ONLY_VOTER, report('self@test')],
  ['fork', 'the old host, with a shorter log', ONLY_VOTER, report('self@home', BEHIND)],
  ['fork', 'a copy that has grown into a cluster', ONLY_VOTER, report('b@b self@test')],
  ['fork', 'a second process of one of several voters', VOTER, report('self@home b@b')],
  ['cannot-tell', 'a leader among voters that were removed here', ONLY_VOTER, report('removed@b self@home')],
  ['older', 'removed voters without a leader', ONLY_VOTER, report('removed@b self@home', { leaderId: '' })],
  ['successor', 'a recovered cluster', VOTER, report('b@b', { clusterId: 'new', formerClusterId: 'ours' })],
  ['successor', 'a later recovery', VOTER, report('b@b', { clusterId: 'new', recoveredClusterIds: ['ours'] })],
  ['foreign', 'another cluster', VOTER, report('self@home', { clusterId: 'other' })],
  ['foreign', 'a second bootstrap with the same ids', VOTER, report('b@b', { founders: { self: 'new' } })],
  ['foreign', 'a second bootstrap that has committed nothing', { ...VOTER, founders: { b: 'old' } }, report('b@b')],
  ['foreign', 'the same member id with another directory', { ...VOTER, directoryId: 'new' }, report('self@home')],
  ['foreign', 'equal ids without a common directory', ONLY_VOTER, report('b@b', { founders: {} })],
])('%s: %s', (relation, _, own, other, authorId = other.members[0]?.id) => {
  expect(compareMembers(own, other, authorId).relation).toBe(relation);
});

describe('whether a directory is an older copy', () => {
  it.each([
    ['a member that has restarted', false, 6, 2],
    ['the known incarnation', false, 5, 1],
    ['an earlier release with the same boot count', false, 5, 0],
    ['a second incarnation with the same boot count', true, 5, 2],
    ['a directory that was opened less often than is known', true, 4, 1],
  ])('%s: %s', (_, isOlder, bootCount, lifeId) => {
    expect(missingBoots({ bootCount: 5, lifeId: 1 }, { bootCount, lifeId }) !== null).toBe(isOlder);
  });

  it.each([
    ['a log with all acknowledged entries', false, 2, 9],
    ['a log without an acknowledged entry that is not committed yet', true, 2, 8],
    ['a log that a later leader has truncated', false, 3, 6],
    ['a log of a later term without a committed entry', true, 3, 5],
    ['a log of an earlier term', true, 1, 9],
  ])('%s: %s', (_, isOlder, term, index) => {
    expect(missingEntries({ term: 2, match: 9, commit: 6 }, { term, index }) !== null).toBe(isOlder);
  });

  it.each([
    ['an only voter that replays its log', false, 'self@home', report('self@home', BEHIND)],
    ['an only voter that has moved', false, 'self@home', report('self@new')],
    ['a cluster that has shrunk to one voter', false, 'self@home b@b', report('self@home')],
    ['an image from before the cluster grew', true, 'self@home b@b', report('self@home', BEHIND)],
    ['an only voter at a new address that lacks entries', true, 'self@home', report('self@new', BEHIND)],
  ])('%s: %s', (_, isOlder, known, other) => {
    expect(missingHistory(positionIn(report(known)), positionIn(other)) !== null).toBe(isOlder);
  });
});

describe('the table of actions', () => {
  const MEMBER: Situation[] = ['uninvited', 'invited', 'restarting', 'running'];
  const JOINABLE = 'named joinable';
  const ARBITRATED = `${JOINABLE} arbitrated`;
  const only = (facts: string) =>
    Object.fromEntries(facts.split(' ').map((fact) => [fact, true])) as Situations[Situation];

  it.each<[Relation, string, string]>([
    ['same', '', 'refuse connect connect connect'],
    ['same', 'logUnread', 'refuse connect connect connect'],
    ['same', 'canWait', 'ignore connect connect connect'],
    ['same', 'named', 'ignore connect connect connect'],
    ['same', JOINABLE, 'ignore connect connect connect'],
    ['same', `${JOINABLE} logUnread`, 'defer connect connect connect'],
    ['fork', 'named logUnread', 'refuse refuse refuse report'],
    ['fork', `${JOINABLE} canWait`, 'refuse refuse refuse report'],
    ['fork', `${JOINABLE} logUnread`, 'defer defer defer report'],
    ['fork', `${ARBITRATED} logUnread`, 'ignore ignore ignore ignore'],
    ['original', 'named', 'refuse refuse refuse report'],
    ['original', `${JOINABLE} oneVoter`, 'refuse stand-by refuse report'],
    ['original', ARBITRATED, 'refuse stand-by refuse report'],
    ['original', `${ARBITRATED} oneVoter`, 'ignore stand-by ignore ignore'],
    ['original', `${ARBITRATED} autoRecover oneVoter`, 'ignore stand-by ignore ignore'],
    ['original', `${ARBITRATED} autoRecover`, 'stand-by stand-by stand-by stand-by'],
    ['cannot-tell', `${ARBITRATED} autoRecover`, 'refuse refuse ignore report'],
    ['older', JOINABLE, 'ignore ignore ignore ignore'],
    ['successor', JOINABLE, 'ignore ignore ignore report'],
    ['successor', 'named onlyLeader', 'ignore ignore ignore report'],
    ['successor', `${JOINABLE} onlyLeader`, 'ignore ignore ignore stand-by'],
    ['foreign', JOINABLE, 'ignore ignore ignore report'],
    ['foreign', 'named onlyLeader', 'ignore ignore ignore report'],
    ['foreign', `${JOINABLE} onlyLeader`, 'ignore ignore ignore stand-by'],
  ])(`${MEMBER.join(', ')}: %s (%s) → %s`, (relation, facts, actions) => {
    expect(MEMBER.map((situation) => actionFor(relation, situation, only(facts))).join(' ')).toBe(actions);
  });

  it.each<[Situation, Relation, string, IdentityAction]>([
    ['resuming', 'same', '', 'connect'],
    ['resuming', 'successor', '', 'ignore'],
    ['resuming', 'successor', 'replaced', 'refuse'],
    ['resuming', 'foreign', 'replaced', 'ignore'],
    ['standby', 'same', '', 'connect'],
    ['standby', 'same', 'incomplete', 'ignore'],
    ['standby', 'older', 'leaderless', 'report'],
    ['standby', 'successor', '', 'ignore'],
    ['standby', 'successor', 'leaderless', 'connect'],
    ['standby', 'foreign', 'leaderless', 'report'],
  ])('%s: %s (%s) → %s', (situation, relation, facts, action) => {
    expect(actionFor(relation, situation, only(facts))).toBe(action);
  });
});
