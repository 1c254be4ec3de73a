/** A run of a typed app's releases, under calls and faults. After each deploy, every member must equal the oracle. */
import { eachRound, simulatorOf } from '../../runs/steps.js';
import { injectFault } from '../faults.js';
import { deployHurriedRelease } from './hurried-deploy.js';
import { expectShops, settleDoubts } from './oracle.js';
import { type Round, releasesPlanOf } from './plan.js';
import { OBSERVED_MS, ROLL_OUT } from './rollouts.js';
import { expectedShop, type Release } from './shop.js';
import { ReleasesSite } from './site.js';

const MAX_CALL_GAP_MS = 200;

export const simulator = simulatorOf(releasesPlanOf, ReleasesSite, [
  ({ fleet, setup }) => fleet.net.lags.add(() => setup.latencyMs),
  startMachines,
  sendCalls,
  eachRound(deploy),
  // Another comparison must find no difference.
  ({ fleet }) => fleet.run(OBSERVED_MS),
  deployHurriedRelease,
]);

async function startMachines(site: ReleasesSite): Promise<void> {
  const { fleet, setup } = site;
  while (fleet.machines.length <= setup.voters) fleet.add((name) => site.appOf(name, site.release));
  for (const machine of fleet.machines) await site.awaitReady(machine);
}

function sendCalls(site: ReleasesSite): void {
  const { traffic, fleet, offered } = site;
  if (offered.length > 0) void site.send(traffic.pick(fleet.machines), traffic.pick(offered));
  site.clock.after(traffic.below(MAX_CALL_GAP_MS), () => sendCalls(site));
}

async function deploy(site: ReleasesSite, { at, place, rules, rollout, faults }: Round): Promise<void> {
  const { fleet, release } = site;
  const version = release.version + (rules === 'same-version' ? 0 : 1);
  const name = `feature${at}`;
  const build = (price: number): Release => ({
    version,
    features: [...release.features, { name, place, rules, version, price }],
  });
  const [draft, next] = [build(10), build(20)];
  for (const what of [place, rules, rollout]) site.injected(what, name);
  site.offered = ['sell', name];
  const faultsEnded = Promise.all(faults.map((kind) => injectFault(site, kind)));
  const calm = async (): Promise<void> => {
    await fleet.done(faultsEnded);
    for (const { drive } of fleet.machines) drive.heal();
    for (const machine of fleet.machines) await site.awaitReady(machine);
  };
  await ROLL_OUT[rollout](site, { next, draft, calm });
  await calm();
  await site.awaitInUse(next, site.random.pick(fleet.machines));
  site.offered = [];
  await settleDoubts(site);
  // Unless the canary was rolled back, its value may be the one that the log has added.
  const builds = rollout === 'canary-corrected' ? [next, draft] : [next];
  const expected = builds.map((one) => expectedShop(one, site.acknowledged));
  site.release = builds[await expectShops(site, expected)] as Release;
}
