/** Voters that a joint step takes out are needed to end it: if one stops earlier, the cluster cannot elect. */
import { expect, test, vi } from 'vitest';
import { type Fleet, withFleet } from '../src/machines/fleet.js';
import { begin, MINUTE_MS, SECOND_MS } from './fleets.js';

vi.setConfig({ testTimeout: 600_000 });

const flags = ['--policy=stabilizationTime=2s removalWindow=1s'];

test('three voters become one by policy, and it goes on leading', async () => {
  for (let seed = 1; seed <= 8; seed++) {
    await withFleet({ voters: 3, seed, flags }, async (fleet) => {
      fleet.add(3);
      await begin(fleet, 3);
      await fleet.set('activeSize=1');
      await fleet.until('one votes', MINUTE_MS, () => fleet.leader !== null && fleet.voters.length === 1);
      await fleet.run(10 * SECOND_MS);
      expect(fleet.voters).toEqual([fleet.leader?.name]);
    });
  }
});

const isJoint = (fleet: Fleet): boolean => fleet.peers().some(({ node }) => node.confState.votersOutgoing.length > 0);

test('all of them die in the midst of the joint step, and it is ended when they are back', async () => {
  for (let seed = 1; seed <= 20; seed++) {
    await withFleet({ voters: 3, seed, flags }, async (fleet) => {
      fleet.add(3);
      await begin(fleet, 3);
      await fleet.set('activeSize=1');
      while (!isJoint(fleet)) await fleet.run(1);
      await fleet.run(seed);
      for (const machine of fleet.machines) machine.kill();
      for (const machine of fleet.machines) machine.start();
      await fleet.until('one votes', MINUTE_MS, () => fleet.leader !== null && fleet.voters.length === 1);
    });
  }
});

test('the one that stays dies before it knows that the step is over, and the others wait for it', async () => {
  for (let seed = 1; seed <= 12; seed++) {
    await withFleet({ voters: 3, seed, flags }, async (fleet) => {
      fleet.add(3);
      await begin(fleet, 3);
      await fleet.set('activeSize=1');
      while (!isJoint(fleet)) await fleet.run(1);
      const { leader } = fleet;
      await fleet.run(seed);
      leader?.kill();
      await fleet.run(MINUTE_MS);
      leader?.start();
      await fleet.until('it leads', MINUTE_MS, () => fleet.leader === leader && fleet.voters.length === 1);
      await fleet.until('the others stand by', MINUTE_MS, () => fleet.standbys.length === 2);
    });
  }
});
