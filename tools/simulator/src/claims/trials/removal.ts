/**
 * An accepted command claims that it keeps the quorum. As many voters fail as the cluster survives, and an operator takes
 * out another one before the leader's view shows those failures. Whatever the answer is, writes must go on.
 */
import { ClusterService, DepartureService, LadderService } from '@understudy/protocol';
import { settleLinks } from '../settle.js';
import { namesOf, type Site } from '../site.js';

/** The leader counts an answer for an election timeout. */
const MAX_DELAY_MS = 1_000;
const LEAVE_MS = 2_000;
const MAX_STATUS_MS = 20_000;

const COMMANDS = {
  remove: (site: Site, id: number) => site.ask(ClusterService.methods.memberRemove, { id }),
  demote: (site: Site, id: number) => site.ask(LadderService.methods.memberDemote, { id }),
  leave: (site: Site, id: number) => site.ask(DepartureService.methods.leave, { id, timeoutMs: LEAVE_MS }),
};

export async function testRemoval(site: Site): Promise<void> {
  const { fleet, inventory, random } = site;
  await settleLinks(site);
  const status = await site.status();
  if (status === null || status.failureTolerance === 0) return site.note('not claimed: removal');
  // The leader comes last, since a new leader would know of the failures.
  const voters = site
    .victims(status)
    .sort((a, b) => Number(a.peer?.member.node.isLeader) - Number(b.peer?.member.node.isLeader));
  const victims = voters.splice(0, status.failureTolerance);
  const target = random.pick(voters);
  const id = status.members.find(({ name }) => name === target.name)?.id as number;
  const command = random.pick(['remove', 'remove', 'demote', 'leave'] as const);
  site.fail(victims);
  await fleet.run(random.below(MAX_DELAY_MS));
  await COMMANDS[command](site, id);
  await fleet.run(LEAVE_MS);
  await site.expectService('removal', `"${command} ${target.name}" came just after ${namesOf(victims)} failed`);
  site.confirmed('removal');

  // The automation never gives a vote to a machine that an operator took out, so a new machine takes its place.
  let role: string | undefined;
  await site.expect('liveness', MAX_STATUS_MS, async () => {
    const after = await site.status();
    role = after?.members.find((member) => member.id === id)?.role;
    if (role === 'learner') await COMMANDS.remove(site, id);
    return after === null || role === 'learner' ? `${target.name} is neither a voter nor removed` : null;
  });
  if (role === 'voter') return;
  inventory.retire(target);
  inventory.start(inventory.add(target.config.zone));
}
