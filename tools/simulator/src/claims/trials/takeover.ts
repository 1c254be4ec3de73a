/** "This standby is ready": a voter fails, and the cluster must get the voters and the tolerance that what-if predicted. */
import { ObserverService, type TimelineStep } from '@understudy/protocol';
import { Violation } from '../../violation.js';
import { settleVerdicts } from '../settle.js';
import { namesOf, type Site } from '../site.js';

/** What-if leaves out the time to detect a failure, to reconnect and to check a machine again. */
const GRACE_MS = 30_000;
const UNNOTICED_MS = 500;

export async function testTakeover(site: Site): Promise<void> {
  await settleVerdicts(site);
  const ready = await site.candidates('fit');
  const status = await site.status();
  const [victim] = status === null ? [] : site.victims(status);
  const forecast = victim && (await site.ask(ObserverService.methods.whatIf, { fail: [victim.name] }));
  if (!victim || !forecast || forecast.losesQuorum) return site.note('not claimed: takeover');
  for (const { afterMs, text } of forecast.steps) site.tell(`what-if, after ${afterMs} ms: ${text}`);
  const [now] = forecast.steps as [TimelineStep];
  const isNew = ({ name }: { name: string }): boolean => !votersOf(now.machines).some((voter) => voter.name === name);
  const takeover = forecast.steps.find(({ machines }) => votersOf(machines).some(isNew));
  if (takeover === undefined && ready.some(isNew))
    throw new Violation('takeover', `${namesOf(ready)} is ready, but what-if says: ${forecast.summary}`);

  const removed = removedUnawares(site);
  site.fail([victim]);
  await site.expectService('failure-tolerance', `what-if said that the quorum survives the loss of ${victim.name}`);
  if (takeover === undefined) return site.confirmed('failure-tolerance');
  // What-if assumes that machines which are down stay down. One that was only cut off from the leader may return.
  const seen = site.inventory.named(now.machines.filter(({ up }) => up));
  const mayReturn = site.inventory.running.some((machine) => !seen.includes(machine));
  const successors = mayReturn ? [] : votersOf(takeover.machines).filter(isNew);
  await expectStep(site, takeover, () => successors.filter(({ name }) => !removed.has(name)));
  await site.expectService('takeover', `${victim.name} was replaced`);
  site.confirmed('takeover');
}

/** Gets the learners that the leader removes before it can notice a failure. What-if assumes that it notices at once. */
function removedUnawares({ fleet }: Site): ReadonlySet<string> {
  const removed = new Set<string>();
  const learners = fleet.leader === null ? [] : fleet.learners;
  fleet.clock.after(UNNOTICED_MS, () => {
    if (fleet.leader === null) return;
    for (const name of learners) if (![...fleet.voters, ...fleet.learners].includes(name)) removed.add(name);
  });
  return removed;
}

function expectStep(site: Site, step: TimelineStep, successors: () => readonly { name: string }[]): Promise<void> {
  return site.expect('takeover', step.afterMs + GRACE_MS, async () => {
    const status = await site.status();
    if (status === null) return 'no leader answers';
    const voters = votersOf(status.members).filter(({ answers }) => answers);
    const isAsPredicted =
      successors().every(({ name }) => voters.some((voter) => voter.name === name)) &&
      site.inventory.named(voters).filter(({ running }) => running).length >= step.answeringVoters &&
      status.failureTolerance >= step.failureTolerance;
    const predicted = `${namesOf(votersOf(step.machines))} with a tolerance of ${step.failureTolerance}`;
    return isAsPredicted
      ? null
      : `what-if predicted ${predicted}; ${namesOf(voters)} vote, with ${status.failureTolerance}`;
  });
}

function votersOf<T extends { readonly role: string }>(machines: readonly T[]): T[] {
  return machines.filter(({ role }) => role === 'voter' || role === 'leader');
}
