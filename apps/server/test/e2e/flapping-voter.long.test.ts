import { setTimeout } from 'node:timers/promises';
import { TestCluster, type TestMember, waitUntil } from '@understudy/testbed';
import { afterEach, describe, expect, it } from 'vitest';
import { LadderView } from './ladder-view.js';

let cluster: TestCluster;

afterEach(() => cluster.stop());

/**
 * The times are those of the scenario. A phase is longer if the leader needs longer to detect it, but never long enough
 * for a failover.
 */
const SPELL_MS = 5000;
const LONGEST_SPELL_MS = 12_000;
const FALLS = 6;

const ALARM_FIRST = ['raise', 'activate', 'swap'];
/** An outage lasts about a third of `failoverAfter`, so an early copy may begin before the voter counts as flapping. */
const COPY_FIRST = ['activate', 'raise', 'swap'];

describe.each([
  ['by default', [], [ALARM_FIRST, COPY_FIRST]],
  ['without the early copy', ['--policy=warmReserve=false'], [ALARM_FIRST]],
])('a voter that fails again and again, %s', { timeout: 240_000 }, (_, flags, orders) => {
  it('five seconds down and five up for a minute, is replaced by a standby, and stays a learner with an alarm', async () => {
    cluster = await TestCluster.start({ flags: ['--policy=activeSize=3', ...flags] });
    const ladder = new LadderView(cluster);
    const standby = await cluster.prepareMachine('s1');
    standby.process.start();
    await ladder.standingBy(['s1'], 60_000);
    const leader = await cluster.leader();
    const flapping = cluster.members.find((member) => member !== leader && member !== standby) as TestMember;
    const { id } = await cluster.status(flapping);
    const answers = async (): Promise<boolean> => {
      const members = await ladder.members();
      return members.find(({ ID }) => ID === id)?.answers ?? false;
    };
    for (let fall = 0; fall < FALLS; fall += 1) {
      flapping.process.signal('SIGSTOP');
      await Promise.all([
        setTimeout(SPELL_MS),
        waitUntil('it is silent', async () => !(await answers()), LONGEST_SPELL_MS),
      ]);
      flapping.process.signal('SIGCONT');
      await Promise.all([setTimeout(SPELL_MS), waitUntil('it answers', answers, LONGEST_SPELL_MS)]);
    }
    expect(await ladder.names('voter')).toEqual(['n1', 'n2', 'n3', 's1'].filter((name) => name !== flapping.name));
    expect(await ladder.names('learner')).toEqual([flapping.name]);
    const decisions = await ladder.decisions();
    const changes = decisions.flatMap((text) => /^(swap|activate|promote|remove|raise|lower)/.exec(text)?.[0] ?? []);
    expect(changes).toBeOneOf(orders);
  });
});
