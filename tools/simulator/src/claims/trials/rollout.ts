/** "Ready": an orchestrator stops the next machine as soon as /readyz of the last one passes, and looks at nothing else. */

import type { Machine } from '../../machines/machine.js';
import { poll } from '../../machines/poll.js';
import { Violation } from '../../violation.js';
import { DEFECTS, type Defect } from '../plan.js';
import { settleLinks } from '../settle.js';
import type { Site } from '../site.js';

/** `restart` keeps the disk, `replace` only the address; `surge` starts the new machine before the old one stops. */
type Strategy = 'restart' | 'replace' | 'surge';

/** After this time, a rollout that has a reason to be held is rolled back. */
const HELD_MS = 30_000;
const READY_WITHIN_MS = 120_000;
/** More than `--leave-timeout`. */
const STOPS_WITHIN_MS = 60_000;

export async function testRollout(site: Site): Promise<void> {
  const { inventory, random, setup } = site;
  await settleLinks(site);
  // No machine has turned ready yet, so the first stop relies on the status.
  if (!(await site.status())?.failureTolerance) return site.note('not claimed: rollout-readiness');
  const isNumbered = setup.deployment === 'replicas';
  const strategy = random.pick<Strategy>(['replace', isNumbered ? 'restart' : 'surge']);
  const defect = strategy !== 'restart' && random.chance(0.4) ? random.pick(DEFECTS) : null;
  site.injected(`rollout by ${strategy}`, defect ?? 'sound machines');
  let ready: Machine | null = null;
  for (const old of isNumbered ? inventory.running.reverse() : random.shuffled(inventory.running)) {
    const next = strategy === 'surge' ? inventory.add(old.config.zone) : old;
    if (next === old) await stop(site, old, ready);
    if (strategy === 'restart') inventory.start(next);
    else inventory.reinstall(next, defect);
    if (!(await turnsReady(site, next, defect))) {
      if (next !== old) await rollBack(site, next);
      return site.note('rollouts held');
    }
    ready = next;
    if (next === old) continue;
    await stop(site, old, ready);
    inventory.retire(old);
  }
  site.note('rollouts completed');
}

/** `ready` is the machine whose readiness allows it. */
async function stop(site: Site, machine: Machine, ready: Machine | null): Promise<void> {
  const claim = ready === null ? 'failure-tolerance' : 'rollout-readiness';
  const isVoter = machine.peer?.member.isLearner === false;
  await shutDown(site, machine);
  await site.expectService(claim, `${ready?.name ?? 'the status'} allowed ${machine.name} to stop`);
  // The stop of another machine risks nothing.
  if (isVoter) site.confirmed(claim);
}

async function rollBack(site: Site, added: Machine): Promise<void> {
  site.fleet.net.heal();
  await shutDown(site, added);
  site.inventory.retire(added);
}

function shutDown(site: Site, machine: Machine): Promise<void> {
  site.injected('stop', machine.name);
  machine.stop();
  return site.fleet.until(`${machine.name} has stopped`, STOPS_WITHIN_MS, () => !machine.running);
}

async function turnsReady(site: Site, machine: Machine, defect: Defect | null): Promise<boolean> {
  const mustPass = site.isCalm && defect === null;
  const why = await poll(site.fleet, mustPass ? READY_WITHIN_MS : HELD_MS, async () => {
    const { status, text } = await site.fleet.done(site.client.readyz(machine));
    return status === 200 ? null : text.replaceAll('\n', ' ');
  });
  site.tell(`${machine.name}: ${why ?? 'ready'}`);
  if (why !== null && mustPass) throw new Violation('claims-made', `${machine.name} does not turn ready: ${why}`);
  const isSpare = site.setup.deployment === 'replicas' && site.inventory.machines.indexOf(machine) >= site.setup.voters;
  if (why === null && defect !== null && !isSpare)
    throw new Violation('rollout-readiness', `${machine.name} is ready, although it cannot vote with ${defect}`);
  return why === null;
}
