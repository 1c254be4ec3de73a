/** The copy during a failover's wait, with the default timers and all checks of the ladder. */
import { expect, test, vi } from 'vitest';
import { CheckedFleet } from '../src/ladder/checked-fleet.js';
import { Terminal } from '../src/ladder/terminal.js';
import { DirectClient } from '../src/machines/direct-client.js';
import { type Fleet, type FleetOptions, withFleet } from '../src/machines/fleet.js';
import type { Machine } from '../src/machines/machine.js';
import { CopyScene } from '../src/slowness/copy-scene.js';
import { allStandBy, begin, follower, MINUTE_MS, names, SECOND_MS } from './fleets.js';

vi.setConfig({ testTimeout: 600_000 });

/** Runs the script on a cluster with one standby. */
function play(options: FleetOptions, script: (fleet: Fleet, checked: CheckedFleet) => Promise<void>): Promise<void> {
  return withFleet(options, async (fleet) => {
    const checked = new CheckedFleet(fleet);
    fleet.add(options.voters + 1);
    await begin(fleet, options.voters);
    await checked.run(5 * SECOND_MS);
    await script(fleet, checked);
    expect(checked.checker.violation).toBeNull();
  });
}

const hasLearner = (fleet: Fleet): boolean => fleet.leader !== null && fleet.learners.length > 0;

/** The voter has just gone down. */
async function expectActivation(fleet: Fleet, afterMs: number): Promise<void> {
  await fleet.always('no standby is activated', afterMs - 500, () => !hasLearner(fleet));
  await fleet.until('the standby is activated', 3 * SECOND_MS, () => hasLearner(fleet));
}

async function expectAsBefore(fleet: Fleet, checked: CheckedFleet): Promise<void> {
  await allStandBy(fleet, 1);
  await checked.run(10 * SECOND_MS);
  expect([fleet.voters, fleet.learners, fleet.view.removals]).toEqual([names(1, 3), [], []]);
  expect(fleet.view.standbys).toMatchObject([{ name: 'm4', failedActivations: 0 }]);
  expect(await new Terminal(checked).problems()).toEqual([]);
}

test('the copy begins early if the leader crashes', () =>
  play({ voters: 3 }, async (fleet) => {
    fleet.leader?.kill({ power: false });
    await fleet.until('another voter leads', 5 * SECOND_MS, () => fleet.leader !== null);
    await expectActivation(fleet, 5 * SECOND_MS);
  }));

test('the swap waits for failoverAfter, even if the learner is ready before', () =>
  play({ voters: 3, flags: ['--policy=stabilizationTime=1s'] }, async (fleet) => {
    fleet.machine(follower(fleet)).kill();
    await fleet.always('the standby does not vote', 14_500, () => !fleet.voters.includes('m4'));
    await fleet.until('it votes', SECOND_MS, () => fleet.voters.includes('m4'));
  }));

test('a clean shutdown of the leader gets the whole wait', () =>
  play({ voters: 3 }, async (fleet) => {
    fleet.leader?.stop();
    await expectActivation(fleet, 15 * SECOND_MS);
  }));

test('a clean shutdown gets the whole wait from a leader that has started since', () =>
  play({ voters: 5 }, async (fleet) => {
    const stopped = fleet.machine(follower(fleet));
    stopped.stop();
    await fleet.run(SECOND_MS);
    const next = fleet.machines.find((one) => one.peer?.node.isLeader === false) as Machine;
    next.crash(100);
    await fleet.run(2 * SECOND_MS);
    await fleet.done((fleet.leader as Machine).call(({ node }) => node.transferLeadership(next.memberId)));
    await expectActivation(fleet, 12 * SECOND_MS);
    expect(fleet.leader).toBe(next);
  }));

test('a standby that exits on its removal is not activated early', () =>
  play({ voters: 3, flags: ['--on-removal=exit'] }, async (fleet) => {
    fleet.machine(follower(fleet)).kill();
    await expectActivation(fleet, 15 * SECOND_MS);
  }));

test('a learner becomes a standby again each time that the voter returns, also under another leader', () =>
  play({ voters: 3 }, async (fleet, checked) => {
    for (const changesLeader of [false, true]) {
      const voter = fleet.machine(follower(fleet));
      voter.kill();
      await expectActivation(fleet, 5 * SECOND_MS);
      await checked.run(2 * SECOND_MS);
      voter.start();
      await checked.run(2 * SECOND_MS);
      if (changesLeader) fleet.leader?.crash(100);
      await expectAsBefore(fleet, checked);
    }
  }));

test.each(['log', 'snapshot'] as const)(
  'a voter that returns during a copy from the %s leaves a standby and no problem',
  (from) =>
    play({ voters: 3 }, async (fleet, checked) => {
      const scene = new CopyScene(fleet, fleet.random, new DirectClient(fleet));
      await scene.begin(5_000_000, from);
      scene.narrow('to', scene.standby, 150_000, 100);
      const voter = fleet.machine(follower(fleet));
      voter.kill();
      await expectActivation(fleet, 5 * SECOND_MS);
      voter.start();
      await checked.run(9 * SECOND_MS);
      expect(fleet.view.members.filter(({ role }) => role === 'learner')).toMatchObject([{ started: false }]);
      await fleet.until(
        'the learner is removed',
        from === 'log' ? 2 * MINUTE_MS : 5 * SECOND_MS,
        () => !hasLearner(fleet),
      );
      await fleet.until('it stands by', 10 * SECOND_MS, () => fleet.standbys.length === 1);
      await expectAsBefore(fleet, checked);
    }),
);
