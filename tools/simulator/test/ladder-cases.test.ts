/** Scripted failures and commands, with the default policy and all checks of the ladder. */
import { expect, test, vi } from 'vitest';
import { CheckedFleet } from '../src/ladder/checked-fleet.js';
import { type Fleet, withFleet } from '../src/machines/fleet.js';
import type { Machine } from '../src/machines/machine.js';
import { allStandBy, begin, MINUTE_MS, names, SECOND_MS, UNHURRIED } from './fleets.js';

vi.setConfig({ testTimeout: 600_000 });

/** Runs the script on a cluster that `m1` leads. */
function play(
  voters: number,
  standbys: number,
  script: (checked: CheckedFleet, fleet: Fleet) => Promise<void>,
): Promise<void> {
  return withFleet({ voters, flags: UNHURRIED }, async (fleet) => {
    const checked = new CheckedFleet(fleet);
    fleet.add(voters + standbys);
    await begin(fleet, voters);
    const leader = fleet.leader as Machine;
    if (leader.name !== 'm1') await fleet.done(leader.call(({ node }) => node.transferLeadership(idOf(fleet, 'm1'))));
    await checked.run(5 * SECOND_MS);
    await allStandBy(fleet, standbys);
    await script(checked, fleet);
    expect(checked.checker.violation).toBeNull();
  });
}

const idOf = (fleet: Fleet, name: string): number => fleet.machine(name).memberId;
const newMachine = (fleet: Fleet): Machine => fleet.add(1)[0] as Machine;

test('three voters become one', () =>
  play(3, 0, async (checked, fleet) => {
    await checked.operator.setPolicy('activeSize=1');
    await checked.settle();
    expect(fleet.voters).toEqual(['m1']);
  }));

test('five voters that fail one after another are all replaced', () =>
  play(5, 6, async (checked, fleet) => {
    for (let failed = 0; failed < 5; failed++) {
      fleet.machine(fleet.voters[1] ?? '').kill();
      await checked.run(MINUTE_MS);
      expect([fleet.voters.length, fleet.plan.slack]).toEqual([5, 2]);
    }
  }));

test('the next standby is activated soon if the first one fails before it votes', () =>
  play(3, 2, async (checked, fleet) => {
    fleet.machine('m3').kill();
    await fleet.until('one is activated', 20 * SECOND_MS, () => fleet.learners.length === 1);
    const [other] = fleet.standbys;
    const first = fleet.machine(fleet.learners[0] ?? '');
    first.kill();
    await checked.run(2 * MINUTE_MS);
    expect(fleet.voters).toEqual(['m1', 'm2', other]);
  }));

test('a member that is added after a removal votes, and activeSize stays auto', () =>
  play(3, 0, async (checked, fleet) => {
    await checked.operator.remove(idOf(fleet, 'm3'));
    await checked.run(5 * SECOND_MS);
    const added = newMachine(fleet);
    await checked.operator.add(added, { role: 'join' });
    await checked.run(5 * SECOND_MS);
    added.start();
    await checked.settle();
    expect(fleet.voters).toEqual(['m1', 'm2', 'm4']);
    expect(fleet.leading.ladder.policy.policy.activeSize).toBe('auto');
  }));

test('a voter that is added beyond activeSize and starts late displaces no other', () =>
  play(3, 2, async (checked, fleet) => {
    await checked.operator.setPolicy('activeSize=3');
    const added = newMachine(fleet);
    await checked.operator.add(added, { role: 'voter' });
    await checked.run(2 * MINUTE_MS);
    added.start();
    await checked.run(80 * SECOND_MS);
    expect(fleet.voters).toEqual([...names(1, 3), 'm6']);
    added.kill();
    await checked.run(MINUTE_MS);
    expect(fleet.voters).toEqual([...names(1, 3), expect.stringMatching(/^m[45]$/)]);
  }));

test('a drained machine stays out although a voter fails', () =>
  play(3, 1, async (checked, fleet) => {
    await checked.operator.drain(idOf(fleet, 'm3'));
    await checked.settle();
    expect(fleet.voters).toEqual(['m1', 'm2', 'm4']);
    fleet.machine('m2').kill();
    await checked.settle();
    expect(fleet.voters).toEqual(['m1', 'm2', 'm4']);
    expect(fleet.plan.explain.join()).toContain('1 drained');
  }));

test('one of three voters can be drained only if a machine can replace it', () =>
  play(3, 0, async (checked, fleet) => {
    await expect(checked.operator.drain(idOf(fleet, 'm3'))).rejects.toThrow(/two voters would be left.*First add or/);
    newMachine(fleet).start();
    await allStandBy(fleet, 1);
    await checked.operator.drain(idOf(fleet, 'm3'));
    await checked.settle();
    expect(fleet.voters).toEqual(['m1', 'm2', 'm4']);
  }));

test('of two voters that are removed together, only the drained one stays out', () =>
  play(3, 0, async (checked, fleet) => {
    await checked.operator.setPolicy('activeSize=1', 'paused=true');
    await checked.operator.drain(idOf(fleet, 'm3'));
    await checked.operator.setPolicy('paused=false');
    await checked.settle();
    expect(fleet.voters).toEqual(['m1']);
    expect(Object.fromEntries(fleet.view.standbys.map(({ name, drained }) => [name, drained]))).toEqual({
      m2: false,
      m3: true,
    });
  }));

test('a voter stays if its drain is cancelled after a standby was activated', () =>
  play(3, 1, async (checked, fleet) => {
    await checked.operator.drain(idOf(fleet, 'm3'));
    await fleet.until('m4 is activated', 5 * SECOND_MS, () => fleet.learners.includes('m4'));
    await checked.operator.cancelDrain(idOf(fleet, 'm3'));
    await checked.settle();
    expect(fleet.voters).toEqual(names(1, 3));
  }));

test('a replacement by a named machine cannot be cancelled, and the error says what to do', () =>
  play(3, 0, async (checked, fleet) => {
    await checked.operator.replace(idOf(fleet, 'm3'), newMachine(fleet));
    await expect(checked.operator.cancelDrain(idOf(fleet, 'm3'))).rejects.toThrow(
      /was added to replace m3 .*; to keep m3 .*, remove that one/,
    );
  }));

test('a former standby that is demoted stays a learner', () =>
  play(3, 2, async (checked, fleet) => {
    fleet.machine('m3').kill();
    await checked.settle();
    const [, , promoted = ''] = fleet.voters;
    await checked.operator.demote(idOf(fleet, promoted));
    fleet.machine('m3').start();
    await checked.settle();
    expect(fleet.learners).toContain(promoted);
    expect(fleet.voters).toHaveLength(3);
  }));

test('a voter stays if its successor is demoted first', () =>
  play(5, 0, async (checked, fleet) => {
    const added = newMachine(fleet);
    await checked.operator.replace(idOf(fleet, 'm2'), added);
    await checked.operator.setPolicy('paused=true');
    added.start();
    await checked.run(10 * SECOND_MS);
    await checked.operator.promote(added.memberId);
    await checked.operator.demote(added.memberId);
    await checked.operator.setPolicy('paused=false');
    await checked.settle();
    expect(fleet.voters).toEqual(names(1, 5));
  }));

test('the only voter is replaced', () =>
  play(1, 0, async (checked, fleet) => {
    const added = newMachine(fleet);
    await checked.operator.replace(idOf(fleet, 'm1'), added);
    added.start();
    await checked.settle();
    expect(fleet.voters).toEqual(['m2']);
  }));

test('a spare learner replaces one of three voters that is drained while activeSize is auto', () =>
  play(3, 0, async (checked, fleet) => {
    const added = newMachine(fleet);
    await checked.operator.add(added, { role: 'learner', promotion: 'auto', triggers: { join: false } });
    added.start();
    await checked.settle();
    expect(fleet.voters).toEqual(names(1, 3));
    await checked.operator.drain(idOf(fleet, 'm2'));
    await checked.settle();
    expect(fleet.voters).toEqual(['m1', 'm3', 'm4']);
  }));
