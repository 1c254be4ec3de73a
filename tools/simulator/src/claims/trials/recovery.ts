/** The advice after a lost quorum: to start some voters again, or to recover the survivor with the most recent log. */
import { type ClusterState, type ClusterStatusResponse, ObserverService } from '@understudy/protocol';
import { recovered } from '../../disasters/offline.js';
import type { Machine } from '../../machines/machine.js';
import { Violation } from '../../violation.js';
import { isolate } from '../hazards.js';
import { settleLinks } from '../settle.js';
import { namesOf, type Site } from '../site.js';

/** Long enough for a survivor to miss writes, and too short for it to be replaced. */
const LAG_MS = 3_000;
const ADVICE_WITHIN_MS = 15_000;

export async function testRecovery(site: Site): Promise<void> {
  const { fleet, random } = site;
  await settleLinks(site);
  const before = await site.status();
  if (before === null) return site.note('not claimed: advice');
  const voters = site.victims(before).reverse();
  const survivors = voters.splice(0, before.quorum - 1);
  isolate(site, random.pick(survivors));
  await fleet.run(random.below(LAG_MS));
  site.fail(voters);
  // The advice begins with fixing the network.
  fleet.net.heal();
  await fleet.run(ADVICE_WITHIN_MS);
  const observer = random.pick(survivors);
  const state = (await fleet.done(site.client.call(observer, ObserverService.methods.observe)))?.state;
  if (state?.status === undefined || state.condition !== 'no-quorum') {
    // With hazards, the voters may have changed since the status was read.
    if (!site.isCalm) return site.note('not claimed: advice');
    return site.expectService('claims-made', `${observer.name} gives no advice, and says ${state?.condition}`);
  }
  site.tell(`${observer.name} advises: ${state.advice.join(' ')}`);
  await (random.chance(0.5) ? restartVoters(site, state.status) : recoverSurvivor(site, state, state.status));
}

async function restartVoters(site: Site, { answeringVoters, members, quorum }: ClusterStatusResponse): Promise<void> {
  const down = site.inventory.named(members.filter(({ role, answers }) => role === 'voter' && !answers));
  const chosen = site.random.shuffled(down).slice(0, quorum - answeringVoters);
  for (const machine of chosen) site.inventory.start(machine);
  await site.expectService('restart-advice', `starting ${namesOf(chosen)} was to restore the quorum`);
  site.confirmed('restart-advice');
}

/** Only writes that no surviving member has may be lost. */
async function recoverSurvivor(site: Site, state: ClusterState, status: ClusterStatusResponse): Promise<void> {
  const { fleet, inventory, writes } = site;
  const survivor = advisedSurvivor(site, state, status);
  const left = inventory.running.filter(({ peer }) => peer !== null);
  const copies = await fleet.done(Promise.all(left.map((member) => writes.keysAt(member, { serializable: true }))));
  const seen = [...writes.acknowledged.values()].reduce((most, revision) => Math.max(most, revision), 0);
  writes.keepOnly(new Set(copies.flatMap((keys) => [...(keys ?? [])])));
  for (const member of left) member.kill();
  inventory.images = [];
  inventory.reinstall(survivor, null, await recovered(survivor));
  await site.expectService('recover-advice', `${survivor.name} was recovered as advised`);
  const revision = survivor.peer?.state.mvcc.revision ?? Infinity;
  if (revision <= seen)
    throw new Violation('tokens-rise', `${survivor.name} goes on at revision ${revision}, after ${seen}`);
  site.confirmed('recover-advice');
  if (site.setup.deployment !== 'replicas') await fleet.set(`activeSize=${site.setup.voters}`);
  for (const machine of inventory.machines) if (!machine.running) inventory.reinstall(machine);
}

/** Ranks the logs as the manual does. The printed advice must name the same member. */
function advisedSurvivor(site: Site, { advice, reports }: ClusterState, { members }: ClusterStatusResponse): Machine {
  const ranked = members
    .flatMap(({ answers, id, name }) => {
      const logEnd = reports.find((report) => report.id === id)?.logEnd;
      return answers && logEnd !== undefined ? { name, ...logEnd } : [];
    })
    .sort((a, b) => b.term - a.term || b.index - a.index || (a.name < b.name ? -1 : 1));
  const [best] = site.inventory.named(ranked.slice(0, 1));
  if (best !== undefined && advice.some((step) => step.split(/\W/).includes(best.name))) return best;
  throw new Violation(
    'recover-advice',
    `the logs are ${JSON.stringify(ranked)}, and the advice is: ${advice.join(' ')}`,
  );
}
