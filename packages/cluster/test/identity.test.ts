/** The specification of the identity check: what another machine is, and what follows in each situation. */

import { describe, expect, it } from 'vitest';
import { ACTIONS, type IdentityAction, type Situation } from '../src/identity/actions.js';
import { compare, type Relation } from '../src/identity/compare.js';
import { type Identity, identityIn } from '../src/identity/identity.js';
import type { MemberView } from '../src/records/member-view.js';

/** The answer of the first voter. Each voter is `ID@HOST`, and its directory has the same id. */
function answer(voters: string[], more: Identity = {}): Identity {
  const members = voters.map((voter): MemberView => {
    const [id = '', host] = voter.split('@');
    const urls = { peerUrls: [`http://${host}:2380`], clientUrls: [`http://${host}:2379`] };
    return { ...urls, id, name: id, isLearner: false, directoryId: id, registration: '' };
  });
  const [{ id, peerUrls }] = members as [MemberView];
  const report = { clusterId: 'ours', founders: { self: 'self' }, members, leaderId: id, appliedIndex: 20 };
  return { ...identityIn(report, { memberId: id, peerUrl: peerUrls.join() }), ...more };
}

const VOTER: Identity = {
  clusterId: 'ours',
  initialDirectories: { self: 'self' },
  id: 'self',
  directoryId: 'self',
  process: 'this',
};

/** Its directory was last used at `home`, and its log ends at index 10. */
const ONLY_VOTER: Identity = {
  ...VOTER,
  history: {
    configIndex: 10,
    isMember: (id) => id === 'learner',
    wasRemoved: (id) => id === 'removed',
    origin: { peerUrls: ['http://home:2380'], lastIndex: 10 },
  },
};

const standbyOf = (...voters: string[]) => answer(voters, { id: undefined });
const incarnation = (bootCount: number, lifeId: number): Identity => ({ incarnation: { bootCount, lifeId } });
const BEHIND = { appliedIndex: 9 };
const SITUATIONS: Situation[] = ['uninvited', 'invited', 'restarting', 'running', 'standby'];

/** `actions` are in the order of `SITUATIONS`. */
function specify(
  relation: Relation,
  actions: IdentityAction[],
  cases: [string, own: Identity, other: Identity][],
): void {
  describe(`${relation}:`, () => {
    it.each(cases)('%s', (_, own, other) => expect(compare(own, other).relation).toBe(relation));
    it(SITUATIONS.map((situation, at) => `${situation} → ${actions[at]}`).join(', '), () => {
      expect(SITUATIONS.map((situation) => ACTIONS[relation][situation])).toEqual(actions);
    });
  });
}

specify(
  'same',
  ['refuse', 'connect', 'connect', 'connect', 'connect'],
  [
    ['another voter', VOTER, answer(['b@b', 'self@home'])],
    ['a learner of an only voter', ONLY_VOTER, answer(['self@home'], { id: 'learner' })],
    ['a learner that has missed its demotion', ONLY_VOTER, answer(['learner@b', 'self@home'], BEHIND)],
    ['an only voter that replays its log', standbyOf('self@home'), answer(['self@home'], BEHIND)],
    ['an only voter that has moved', standbyOf('self@home'), answer(['self@new'])],
    ['a cluster that has shrunk to one voter', standbyOf('self@home', 'b@b'), answer(['self@home'])],
    ['a member that has restarted', incarnation(4, 1), incarnation(5, 2)],
  ],
);

specify(
  'original',
  ['refuse', 'stand-by', 'refuse', 'report', 'report'],
  [
    ['the same only voter, where this directory came from', ONLY_VOTER, answer(['self@home'])],
    ['a cluster that has grown since the image', ONLY_VOTER, answer(['b@b', 'self@home'])],
    ['a cluster in which the learner votes by now', ONLY_VOTER, answer(['learner@b', 'self@home'])],
    ['a cluster that has replaced this member since the image', ONLY_VOTER, answer(['b@b'])],
  ],
);

specify(
  'fork',
  ['refuse', 'refuse', 'refuse', 'report', 'report'],
  [
    ['the same only voter at another address', ONLY_VOTER, answer(['self@test'])],
    ['the old host, with a shorter log', ONLY_VOTER, answer(['self@home'], BEHIND)],
    ['a copy that has grown into a cluster', ONLY_VOTER, answer(['b@b', 'self@test'])],
    ['a second process of one of several voters', VOTER, answer(['self@home', 'b@b'])],
    ['a leader that shares no voter with this one', answer(['self@home']), answer(['b@b'])],
    ['a second standby with one registration', { id: 'r', process: 'a' }, { id: 'r', process: 'b' }],
  ],
);

specify(
  'cannot-tell',
  ['refuse', 'refuse', 'ignore', 'report', 'report'],
  [['a leader among voters that were removed here', ONLY_VOTER, answer(['removed@b', 'self@home'])]],
);

specify(
  'older',
  ['ignore', 'ignore', 'ignore', 'ignore', 'report'],
  [
    ['removed voters without a leader', ONLY_VOTER, answer(['removed@b', 'self@home'], { leaderId: '' })],
    ['an image from before the cluster grew', standbyOf('self@home', 'b@b'), answer(['self@home'], BEHIND)],
    ['an only voter at a new address that lacks entries', standbyOf('self@home'), answer(['self@new'], BEHIND)],
    ['a directory that was opened less often than is known', incarnation(5, 1), incarnation(4, 2)],
    ['a second incarnation with the same boot count', incarnation(5, 1), incarnation(5, 2)],
    [
      'a log without acknowledged entries',
      { acknowledged: { term: 2, match: 9, commit: 9 } },
      { opened: { term: 2, index: 8 } },
    ],
  ],
);

specify(
  'successor',
  ['ignore', 'ignore', 'ignore', 'report', 'connect'],
  [
    [
      'a cluster that was recovered from this one',
      VOTER,
      answer(['b@b'], { clusterId: 'new', formerClusterIds: ['ours'] }),
    ],
  ],
);

specify(
  'replacement',
  ['refuse', 'refuse', 'refuse', 'report', 'connect'],
  [
    [
      'a cluster that was recovered on the machine of another member',
      { ...VOTER, lastPeerUrls: answer(['b@b']).members?.[0]?.peerUrls ?? [] },
      answer(['b@b'], { clusterId: 'new', formerClusterIds: ['ours'] }),
    ],
  ],
);

specify(
  'foreign',
  ['ignore', 'ignore', 'ignore', 'report', 'report'],
  [
    ['another cluster', VOTER, answer(['self@home'], { clusterId: 'other' })],
    ['a second bootstrap with the same ids', VOTER, answer(['b@b'], { initialDirectories: { self: 'new' } })],
    [
      'a second bootstrap that has committed nothing yet',
      VOTER,
      answer(['self@home'], { initialDirectories: {}, directoryId: 'new' }),
    ],
    ['equal ids without a common directory', ONLY_VOTER, answer(['b@b'], { initialDirectories: {} })],
  ],
);
