/**
 * A run of the library's replicas. Clients propose and read at every machine, while each round has one incident and some
 * faults. After each round the cluster has its voters back, and every machine serves. In the end the members are equal.
 */
import { quorumSize } from '@understudy/membership';
import { Random } from '../random.js';
import { eachRound, simulatorOf } from '../runs/steps.js';
import { injectFault, leaderOrAny } from './faults.js';
import { PLAYS } from './incidents.js';
import { type Round, replicasPlanOf } from './plan.js';
import { Site } from './site.js';

const SPARES = 2;
const MAX_CALL_GAP_MS = 200;

export const simulator = simulatorOf(replicasPlanOf, Site, [
  ({ fleet, setup }) => fleet.net.lags.add(() => setup.latencyMs),
  addMachines,
  sendCalls,
  expectHealth,
  eachRound(playIncident, addMachines, expectHealth),
  expectEqualMembers,
]);

function addMachines(site: Site): void {
  while (site.fleet.machines.length < site.wantedVoters + SPARES) site.addMachine();
}

function sendCalls(site: Site, random = Random.of(site.setup.seed, 'traffic')): void {
  if (site.isIdle) return;
  const machine = random.pick(site.fleet.machines);
  const timeoutMs = random.integer(1, 300);
  if (random.chance(0.4)) void site.read(machine);
  else if (random.chance(0.25))
    void site.proposeTwice(machine, random.pick(site.fleet.machines), random.chance(0.3) ? { timeoutMs } : {});
  else if (random.chance(0.8)) void site.propose(machine);
  else if (random.chance(0.5)) void site.propose(machine, () => ({ timeoutMs }));
  else void site.propose(machine, () => ({ signal: AbortSignal.timeout(timeoutMs) }));
  site.clock.after(random.below(MAX_CALL_GAP_MS), () => sendCalls(site, random));
}

async function playIncident(site: Site, { faults, incident }: Round): Promise<void> {
  const { fleet } = site;
  const faultsEnded = Promise.all(faults.map((kind) => injectFault(site, kind)));
  const voter = leaderOrAny(site, fleet.withRole('voter'));
  site.injected(incident, voter.name);
  await PLAYS[incident](site, voter);
  await fleet.done(faultsEnded);
  for (const { drive } of fleet.machines) drive.heal();
}

async function expectHealth(site: Site): Promise<void> {
  const { fleet } = site;
  await site.expect('liveness', async () => {
    const served = await fleet.done(Promise.all(fleet.machines.map((machine) => site.propose(machine))));
    const failing = fleet.machines.filter(({ status }, at) => !served[at] || status?.waitsFor !== null);
    return failing.length === 0 ? null : `${failing.map(({ name }) => name)} do not serve`;
  });
  await site.expect('tolerance-regained', () => whyDegraded(site));
  if (!site.spareLearners) return;
  await site.expect('spares-read', async () => {
    const lengths = await fleet.done(Promise.all(fleet.machines.map((machine) => site.read(machine))));
    return lengths.includes(null) ? `the machines read ${JSON.stringify(lengths)} commands` : null;
  });
  site.count('reads at every machine');
}

/** The leader and the machines must agree on the voters. */
async function whyDegraded(site: Site): Promise<string | null> {
  const { fleet, random, wantedVoters } = site;
  const answer = await site.ask(random.pick(fleet.machines), (replica) =>
    Promise.all([replica.members.list(), replica.explain()]),
  );
  if (answer instanceof Error) return answer.message;
  const [machines, { failureTolerance, plan }] = answer;
  const listed = machines.filter(({ role }) => role === 'voter').map(({ url }) => url);
  const voting = fleet.withRole('voter').map(({ url }) => url);
  const isWhole = listed.length === wantedVoters && listed.join() === voting.sort().join();
  if (isWhole && failureTolerance === wantedVoters - quorumSize(wantedVoters)) return null;
  return `${wantedVoters} voters are wanted, and ${listed} survive ${failureTolerance} failures: ${plan.join('; ')}`;
}

async function expectEqualMembers(site: Site): Promise<void> {
  const { fleet, history } = site;
  site.isIdle = true;
  await site.expect('members-equal', async () => {
    const lengths = await fleet.done(
      Promise.all(fleet.withRole('voter', 'learner').map((member) => site.read(member))),
    );
    const { length } = history.commands;
    return lengths.every((found) => found === length) ? null : `the members have ${lengths} of ${length} commands`;
  });
  site.count('digests', history.digests);
  site.count('states replaced by a snapshot', history.replacedStates);
}
