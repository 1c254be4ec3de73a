/** The number of voters after an operator's everyday procedures, with the default policy and all checks of the ladder. */
import { describe, expect, test, vi } from 'vitest';
import { CheckedFleet } from '../src/ladder/checked-fleet.js';
import { withFleet } from '../src/machines/fleet.js';
import type { Machine } from '../src/machines/machine.js';
import { begin, MINUTE_MS, SECOND_MS, UNHURRIED } from './fleets.js';

vi.setConfig({ testTimeout: 600_000 });

/**
 * Plays steps such as `add m6`, and returns the numbers of the machines that vote in the end. `m1` leads at first. The
 * standbys follow the voters, and the other machines up to `m7` have not started.
 */
async function votersAfter(voters: number, standbys: number, script: string): Promise<string> {
  let result = '';
  await withFleet({ voters, flags: UNHURRIED, founding: 'initial-cluster' }, async (fleet) => {
    const checked = new CheckedFleet(fleet);
    const { operator } = checked;
    fleet.add(voters + standbys);
    await begin(fleet, voters);
    fleet.add(7 - voters - standbys);
    const steps: Record<string, (machine: Machine) => unknown> = {
      add: (machine) => operator.add(machine, { role: 'join' }),
      learn: (machine) => operator.add(machine, { role: 'learner' }),
      cancel: () => operator.remove(fleet.view.members.find(({ started }) => !started)?.id ?? 0),
      promote: ({ memberId }) => operator.promote(memberId),
      demote: ({ memberId }) => operator.demote(memberId),
      remove: ({ memberId }) => operator.remove(memberId),
      drain: ({ memberId }) => operator.drain(memberId),
      keep: ({ memberId }) => operator.cancelDrain(memberId),
      replace: ({ memberId }) => operator.replaceByStandby(memberId),
      succeed: ({ memberId }) => operator.replace(memberId, fleet.machine('m6')),
      spare: (machine) => operator.add(machine, { role: 'learner', promotion: 'failover' }),
      lead: ({ memberId }) =>
        fleet.done((fleet.leader as Machine).call(({ node }) => node.transferLeadership(memberId))),
      start: (machine) => machine.start(),
      kill: (machine) => machine.kill(),
      wipe: (machine) => machine.wipe(),
      wait: () => checked.run(MINUTE_MS),
    };
    for (const step of ['lead m1', ...script.split(', '), 'wait']) {
      const [verb = '', name = 'm1'] = step.split(' ');
      await (steps[verb] ?? (() => operator.setPolicy(step)))(fleet.machine(name));
      await checked.run(7 * SECOND_MS);
    }
    expect(checked.checker.violation).toBeNull();
    result = fleet.voters.join('').replaceAll('m', '');
  });
  return result;
}

const FOUR = 'add m6, start m6';
const FIVE = `${FOUR}, add m7, start m7`;

describe.each([0, 1])('three voters and %i standbys', (standbys) => {
  test.each([
    [FOUR, '1236'],
    [FIVE, '12367'],
    [`${FOUR}, remove m3`, '126'],
    [`${FOUR}, demote m3`, '126'],
    [`${FOUR}, drain m1`, '236'],
    [`${FOUR}, lead m2, remove m1`, '236'],
    [`${FOUR}, kill m3, remove m3`, '126'],
    [`${FOUR}, kill m3, wait, remove m3`, '126'],
    [`${FOUR}, paused=true, drain m3, keep m3, paused=false`, '1236'],
    [`${FIVE}, remove m2, remove m3`, '167'],
    [`kill m3, wait, ${FOUR}, remove m3`, '126'],
    ['add m6, remove m3, wait, start m6', '126'],
    ['add m6, drain m3, wait, start m6', '126'],
    ['remove m3, add m6, wait, start m6', '126'],
    ['add m6, wait, cancel', '123'],
    ['learn m6, start m6, promote m6', '1236'],
    ['learn m6, start m6, promote m6, remove m3', '126'],
    [`activeSize=3, ${FOUR}`, '123'],
    [`activeSize=3, ${FOUR}, activeSize=auto`, '1236'],
  ])('after "%s" the voters are %s', async (script, voters) => {
    expect(await votersAfter(3, standbys, script)).toBe(voters);
  });
});

test.each([
  [3, 1, 'remove m3', '124'],
  [3, 1, `${FOUR}, replace m3`, '1246'],
  [3, 1, `${FIVE}, kill m3`, '12467'],
  [3, 1, `${FIVE}, kill m3, remove m3`, '12467'],
  [3, 1, `${FIVE}, drain m3`, '12467'],
  [3, 1, 'succeed m3, kill m3, wait, start m6', '124'],
  [3, 0, 'spare m4, start m4, succeed m3, kill m3, wait, start m6', '124'],
  [3, 0, 'succeed m3, remove m3, start m6', '126'],
  [3, 0, 'activeSize=3, learn m6, start m6, promote m6, activeSize=3', '123'],
  [1, 2, 'activeSize=3', '123'],
  [1, 1, FOUR, '126'],
  [5, 0, 'activeSize=3', '1..'],
  [3, 0, 'wipe m3, start m3, wait, kill m2, remove m2', '13'],
  [4, 0, 'wipe m3, start m3, wait, remove m2', '134'],
])('with %i voters and %i standbys, after "%s" the voters are %s', async (count, standbys, script, voters) => {
  expect(await votersAfter(count, standbys, script)).toMatch(new RegExp(`^${voters}$`));
});
