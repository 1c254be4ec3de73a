/** A run of a typed app's releases, under calls and faults. After each deploy, every member must equal the oracle. */
import { eachRound, simulatorOf } from '../../runs/steps.js';
import { injectFault } from '../faults.js';
import { deployHurriedRelease } from './hurried-deploy.js';
import { expectShops, settleDoubts } from './oracle.js';
import { type Round, releasesPlanOf } from './plan.js';
import { OBSERVED_MS, ROLL_OUT } from './rollouts.js';
import { expectedShop, FAILING, type Feature, type Release } from './shop.js';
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
  const name = `feature${at}`;
  const skips = rollout === 'skipped-release' || rollout === 'half-skipped-release';
  const previous = skips
    ? withFeature(release, { name: `skipped${at}`, place, rules: 'new-version', price: 7 })
    : release;
  const [draft, next] = [10, 20].map((price) => withFeature(previous, { name, place, rules, price })) as [
    Release,
    Release,
  ];
  for (const what of [place, rules, rollout]) site.injected(what, name);
  site.offered = ['sell', FAILING, name];
  const faultsEnded = Promise.all(faults.map((kind) => injectFault(site, kind)));
  const calm = async (): Promise<void> => {
    await fleet.done(faultsEnded);
    for (const { drive } of fleet.machines) drive.heal();
    for (const machine of fleet.machines) await site.awaitReady(machine);
  };
  await ROLL_OUT[rollout](site, { next, draft, previous, calm });
  await calm();
  await site.awaitInUse(next, site.random.pick(fleet.machines));
  site.offered = [];
  await settleDoubts(site);
  await expectShops(site, expectedShop(next, site.acknowledged));
  site.release = next;
}

function withFeature(release: Release, feature: Omit<Feature, 'version'>): Release {
  const version = release.version + (feature.rules === 'same-version' ? 0 : 1);
  return { version, features: [...release.features, { ...feature, version }] };
}
