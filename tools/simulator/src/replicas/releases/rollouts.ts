/** The ways in which a release reaches all machines, with the slips that operators make on the way. */
import { Violation } from '../../violation.js';
import type { ReplicaMachine } from '../fleet.js';
import type { Round } from './plan.js';
import type { Release } from './shop.js';
import type { ReleasesSite } from './site.js';

/** Longer than a round of the comparison, and than a failover. */
export const OBSERVED_MS = 12_000;

interface Deploy {
  readonly next: Release;
  /** An earlier build of `next`, whose new field has another value. */
  readonly draft: Release;
  /** The release before `next`. It is a later one than the site's only if the rollout skips a release. */
  readonly previous: Release;
  /** Resolves when the faults of the round are over. */
  readonly calm: () => Promise<void>;
}

export const ROLL_OUT: Readonly<Record<Round['rollout'], (site: ReleasesSite, deploy: Deploy) => Promise<void>>> = {
  rolling: (site, { next }) => site.rollOut(next),

  async 'all-at-once'(site, { next }) {
    const { fleet, random } = site;
    for (const machine of fleet.machines) await site.stop(machine, site.appOf(machine.name, next));
    for (const machine of fleet.machines) machine.crash(random.below(3_000));
  },

  async 'canary-rolled-back'(site, { next, draft }) {
    await site.rollOut(site.release, [await runCanary(site, draft)]);
    await site.rollOut(next);
  },

  async 'canary-corrected'(site, { next, draft }) {
    // If the version rose first, the canary would run its own `migrate`.
    const canary = await runCanary(site, draft);
    const others = site.random.shuffled(site.fleet.machines).filter((machine) => machine !== canary);
    await site.rollOut(next, [canary, ...others]);
  },

  'skipped-release': (site, { next }) => site.rollOut(next),

  async 'half-skipped-release'(site, { next, previous }) {
    await runCanary(site, previous);
    await site.rollOut(next);
  },

  async rollback(site, { next, calm }) {
    const { fleet, random } = site;
    await site.rollOut(next);
    await calm();
    const [machine, other] = random.shuffled(fleet.machines) as [ReplicaMachine, ReplicaMachine];
    let refusal: Error | undefined;
    await site.stop(machine, { ...site.appOf(machine.name, site.release), onRefusal: (error) => (refusal = error) });
    await site.awaitInUse(next, other);
    machine.start();
    await fleet.run(OBSERVED_MS);
    if (!/^(commands|version): this code/.test(refusal?.message ?? ''))
      throw new Violation('older-code-refused', `the rollback of ${machine.name} ends with ${refusal ?? 'no error'}`);
    await expectCommandWorks(site, next, other);
    await site.rollOut(next, [machine]);
  },

  async 'old-standby'(site, { next, calm }) {
    const { fleet, random } = site;
    await calm();
    if (fleet.withRole('standby').length === 0) fleet.add((name) => site.appOf(name, site.release));
    await site.expect('liveness', async () => (fleet.withRole('standby').length > 0 ? null : 'no machine stands by'));
    const standby = random.pick(fleet.withRole('standby'));
    await site.rollOut(
      next,
      fleet.machines.filter((machine) => machine !== standby),
    );
    // A slow restart may have made it a member.
    if (standby.status?.role === 'standby') {
      const [lost, other] = random.shuffled(fleet.withRole('voter')) as [ReplicaMachine, ReplicaMachine];
      await site.awaitInUse(next, other);
      lost.kill();
      await fleet.run(OBSERVED_MS);
      if (standby.status?.role !== 'standby') throw new Violation('older-code-refused', `${standby.name} is activated`);
      await expectCommandWorks(site, next, other);
      site.note('old standbys passed over');
      lost.start();
    }
    await site.rollOut(next, [standby]);
  },
};

async function runCanary(site: ReleasesSite, draft: Release): Promise<ReplicaMachine> {
  const canary = site.random.pick(site.fleet.machines);
  await site.rollOut(draft, [canary]);
  await site.fleet.run(site.random.below(OBSERVED_MS));
  return canary;
}

async function expectCommandWorks(site: ReleasesSite, { features }: Release, machine: ReplicaMachine): Promise<void> {
  const error = await site.fleet.done(site.send(machine, features.at(-1)?.name as string));
  if (error !== null) throw new Violation('command-stays', `${machine.name} answers: ${error.message}`);
}
