// move-leader: transfers leadership to another voter. Only the leader can do that, so the command looks for it.
import type { Client } from '@understudy/client';
import { MaintenanceService } from '@understudy/protocol';
import { parseHexId } from '@understudy/protocol/internal';
import type { Command } from 'commander';
import { memberEndpoints } from '../client-endpoints.js';
import { completeWith } from '../completed-arguments.js';
import { badArgs } from '../exit-code.js';
import { memberIdOf } from '../member-argument.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';

interface Asked {
  readonly endpoint: string;
  /** Of the machine that answered. */
  readonly id: number;
  readonly leader: number;
}

export function addMoveLeaderCommand(program: Command, context: RunContext): void {
  const command = program.command('move-leader').description('hand leadership to another voter');
  command.argument('[words...]').usage('[options] <name or id>');
  completeWith(command, 'member');
  command.action(async (words: string[]) => {
    const [word] = words;
    if (word === undefined || words.length > 1) throw badArgs('move-leader command needs 1 argument');
    await withClient(context, command, async (scope) => {
      const targetId = await memberIdOf(scope.client, word);
      const { endpoint, id } = await findLeader(scope, parseHexId(word) !== targetId);
      const answer = await scope.client.call(MaintenanceService.methods.moveLeader, { targetId }, { endpoint });
      scope.printer.moveLeader(id, targetId, answer);
    });
  });
}

/**
 * As in etcdctl, an endpoint that votes must be the leader: scripts use that to hand over only what a machine has.
 * The leader is looked for from learners and standbys, and if the target is given by name, which etcdctl does not accept.
 */
async function findLeader({ client, flags }: CommandScope, isByName: boolean): Promise<Asked> {
  const given = await statusesOf(client, flags.endpoints);
  const leaderIn = (all: readonly Asked[]): Asked | undefined =>
    all.find(({ id, leader }) => id === leader && id !== 0);
  let leader = leaderIn(given);
  if (leader === undefined) {
    const voters = (await client.cluster.memberList()).members.filter(({ isLearner }) => !isLearner);
    const leading = voters.filter(({ id }) => id === given[0]?.leader);
    const isVoterGiven = given.some(({ id }) => voters.some((voter) => voter.id === id));
    if (isByName || !isVoterGiven)
      leader = leaderIn(await statusesOf(client, memberEndpoints(leading, flags.endpoints)));
  }
  if (leader === undefined) throw badArgs(`no leader endpoint given at [${flags.endpoints.join(' ')}]`);
  return leader;
}

/** Of those that answer. */
async function statusesOf(client: Client, endpoints: readonly string[]): Promise<Asked[]> {
  const answers = await Promise.allSettled(
    endpoints.map(async (endpoint) => {
      const { leader, header } = await client.maintenance.status(endpoint);
      return { endpoint, id: header?.memberId ?? 0, leader };
    }),
  );
  return answers.flatMap((answer) => (answer.status === 'fulfilled' ? answer.value : []));
}
