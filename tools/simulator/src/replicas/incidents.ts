/** What happens to a healthy cluster in a round, besides its faults. The run replaces the machines that are retired. */
import { ClusterError } from '@understudy/cluster';
import { deploy } from './deploy.js';
import type { AnyReplica, ReplicaMachine } from './fleet.js';
import type { Incident } from './plan.js';
import type { Site } from './site.js';

/** How long the clients call a learner before it is promoted. */
const LEARNER_MS = 3_000;

export const PLAYS: Readonly<Record<Incident, (site: Site, voter: ReplicaMachine) => void | Promise<void>>> = {
  none() {},

  blackout({ fleet, random }) {
    for (const machine of fleet.machines) machine.crash(random.below(3_000), { power: false });
  },

  wipe(_, voter) {
    voter.wipe();
    voter.start();
  },

  'lose-voter': ({ fleet, random }, voter) => fleet.retire(voter, { power: random.chance(0.5) }),

  async leave(site, voter) {
    const machine = site.random.pick([voter, site.random.pick(site.fleet.machines)]);
    machine.isLeaving = true;
    await site.expect('liveness', async () => {
      const answer = await site.ask(machine, (replica) => replica.leave());
      return machine.isRetired ? null : `${machine.name} has not left: ${answer}`;
    });
  },

  remove,

  async 'swap-voter'(site, voter) {
    const { fleet, random } = site;
    const successor = random.pick(fleet.withRole('standby', 'learner'));
    const { url } = successor;
    await command(site, `add and promote ${url}`, async ({ members }) => {
      const listed = (await members.list()).find((machine) => machine.url === url);
      if (listed === undefined || listed.role === 'standby') await members.addLearner(url);
      await fleet.pause(LEARNER_MS);
      await members.promote(url);
    });
    await remove(site, voter);
    // If a failover had replaced that voter, one too many is left: the leader never undoes an operator's promotion.
    let voters = 0;
    await command(site, 'count the voters', async ({ members }) => {
      voters = (await members.list()).filter(({ role }) => role === 'voter').length;
    });
    if (voters > site.wantedVoters) await remove(site, successor);
  },

  resize(site) {
    const activeSize = site.wantedVoters === 3 ? 5 : 3;
    site.wantedVoters = activeSize;
    return command(site, `set activeSize to ${activeSize}`, (replica) => replica.setPolicy({ activeSize }));
  },

  'switch-spares'(site) {
    const spareLearners = !site.spareLearners;
    site.spareLearners = spareLearners;
    return command(site, `set spareLearners to ${spareLearners}`, (replica) => replica.setPolicy({ spareLearners }));
  },

  deploy,
};

async function remove(site: Site, voter: ReplicaMachine): Promise<void> {
  await command(site, `remove ${voter.name}`, ({ members }) =>
    members.remove(voter.url).catch((error: unknown) => {
      // An earlier attempt or the leader may have removed it.
      if (!(error instanceof ClusterError && error.code === 'unknown-member')) throw error;
    }),
  );
  await site.expect('liveness', async () =>
    voter.status?.role === 'standby' ? null : `${voter.name} does not stand by`,
  );
  site.fleet.retire(voter);
}

/** Retries an operator's command, at any machine, until it succeeds. */
function command(site: Site, what: string, work: (replica: AnyReplica) => Promise<void>): Promise<void> {
  return site.expect('liveness', async () => {
    const answer = await site.ask(site.random.pick(site.fleet.machines), work);
    site.tell(`${what}: ${answer ?? 'done'}`);
    return answer instanceof Error ? `cannot ${what}: ${answer.message}` : null;
  });
}
