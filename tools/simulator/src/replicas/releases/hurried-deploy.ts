/** Deploys the release of a hurried author as the manual says, and rolls it back at the first sign of its slip. */
import { Violation } from '../../violation.js';
import type { ReplicaMachine } from '../fleet.js';
import { expectShops, settleDoubts } from './oracle.js';
import type { Slip } from './plan.js';
import { expectedShop } from './shop.js';
import type { ReleasesSite } from './site.js';
import { type Build, buildOf, renameRevenue } from './slips.js';

type Sign = 'a refusal' | 'a stopped rollout';

/** Longer than the removal of a member that is gone. */
const REPAIR_MS = 40_000;

export async function deployHurriedRelease(site: ReleasesSite): Promise<void> {
  const { fleet, random, release } = site;
  const { slip } = site.setup;
  const build = buildOf(release, slip);
  site.injected(slip, `version ${build.version}`);
  site.offered = ['sell'];
  site.allowsDifference = slip !== 'rename';
  const upgraded: ReplicaMachine[] = [];
  let sign: Sign | null = null;
  for (const machine of random.shuffled(fleet.machines)) {
    upgraded.push(machine);
    sign = await upgrade(site, machine, build);
    if (sign !== null) break;
  }
  checkSign(slip, sign);
  if (sign !== null) {
    site.note(`slips that end in ${sign}`);
    await rollBack(site, upgraded);
  }
  await fleet.run(REPAIR_MS);
  site.offered = [];
  await settleDoubts(site);
  const expected = expectedShop(release, site.acknowledged);
  if (sign === null) renameRevenue(expected);
  await expectShops(site, expected);
}

function checkSign(slip: Slip, sign: Sign | null): void {
  if (slip === 'rename' && sign !== null)
    throw new Violation('no-false-difference', `a correct rename ends in ${sign}`);
  if (slip !== 'rename' && sign === null)
    throw new Violation('bad-release-stops', `the slip ${slip} has reached all machines without a sign`);
}

/** Resolves with null if the next machine may be upgraded. */
async function upgrade(site: ReleasesSite, machine: ReplicaMachine, build: Build): Promise<Sign | null> {
  let sign: Sign | null = null;
  const onRefusal = (): void => {
    sign = 'a refusal';
  };
  await site.stop(machine, { ...site.appOfBuild(machine.name, build), onRefusal });
  machine.start();
  await site.expect('liveness', async () => {
    const whyNot = await site.whyRolloutWaits(machine);
    if (whyNot !== null && machine.status?.difference) sign = 'a stopped rollout';
    return sign === null ? whyNot : null;
  });
  return sign;
}

/** In the order of the deploy, so that an upgraded standby replaces no voter. An outvoted member needs a new directory. */
async function rollBack(site: ReleasesSite, upgraded: readonly ReplicaMachine[]): Promise<void> {
  for (const machine of upgraded) {
    const isOutvoted = machine.status?.difference?.outvoted.includes(machine.url);
    await site.stop(machine, site.appOf(machine.name, site.release));
    if (isOutvoted) machine.wipe();
    machine.start();
    await site.expect('liveness', async () =>
      machine.status?.waitsFor === null ? null : `${machine.name} is not ready`,
    );
  }
}
