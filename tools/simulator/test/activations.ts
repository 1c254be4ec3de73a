/** At least fifty standbys for one slot: played over and over, with another chance each time. */
import assert from 'node:assert/strict';
import { type Fleet, withFleet } from '../src/machines/fleet.js';
import { Random } from '../src/random.js';
import { begin, SECOND_MS } from './fleets.js';

const FIRST_VOTERS = 3;
const MAX_VOTERS = 9;
const MACHINES = MAX_VOTERS - 1 + 50;
/** Slots that one cluster opens, one after another. */
const SLOTS = MAX_VOTERS - FIRST_VOTERS;

export function clustersFor(trials: number): number {
  return Math.ceil(trials / SLOTS);
}

/** So many slots, in as many clusters as that takes. */
export async function oneSlotForFifty(trials: number, firstSeed = 1): Promise<void> {
  for (let seed = firstSeed; seed < firstSeed + clustersFor(trials); seed++) {
    await withFleet({ voters: FIRST_VOTERS, seed, flags: ['--policy=stabilizationTime=1s'] }, async (fleet) => {
      fleet.add(MACHINES);
      await begin(fleet, FIRST_VOTERS);
      const random = Random.of(seed, 'trial');
      for (let size = FIRST_VOTERS + 1; size <= MAX_VOTERS; size++) await openSlot(fleet, random, size);
    });
  }
}

/** In every other trial the leader falls somewhere on the way. */
async function openSlot(fleet: Fleet, random: Random, size: number): Promise<void> {
  if (random.chance(0.5)) {
    const { leader } = fleet;
    fleet.clock.after(random.integer(0, 300), () => leader?.kill());
    fleet.clock.after(2 * SECOND_MS, () => leader?.start());
  }
  // The request gets no answer if the leader fails.
  const { changes } = fleet.leading.ladder;
  void changes.setPolicy([`activeSize=${size}`], null, { raw: null, timeoutMs: undefined }).catch(() => {});
  await fleet.run(3 * SECOND_MS);
  if (fleet.leading.state.ladder.policyFields['activeSize'] !== size) await fleet.set(`activeSize=${size}`);
  await fleet.until(`${size} vote`, 20 * SECOND_MS, () => fleet.leader !== null && fleet.voters.length === size);
  await fleet.run(SECOND_MS);
  const { members, standbys } = fleet.view;
  assert.deepEqual([members.length, standbys.length], [size, MACHINES - size]);
  // It was added as a learner, and promoted.
  assert.equal(await fleet.configEntries(), FIRST_VOTERS + 2 * (size - FIRST_VOTERS));
  assert.equal(fleet.machines.filter(({ memberId }) => memberId !== 0).length, size);
}
