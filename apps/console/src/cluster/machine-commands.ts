// The commands that apply to one machine in its present role.
import { etcdErrorName } from '@understudy/protocol';
import { ENDPOINTS } from '../session/endpoints.js';
import { client, picture } from '../session/session.js';
import type { Command } from './command-dialog.js';
import { type Machine, votes } from './machines.js';

export interface MachineCommand extends Command {
  /** The short text of the button that opens it. */
  readonly verb: string;
}

type Row = readonly [type: string, verb: string, action: string, done: string, run: () => Promise<unknown>];

export function commandsOf(machine: Machine): MachineCommand[] {
  return rowsOf(machine)
    .filter((row) => row !== false)
    .map(([type, verb, action, done, run]) => ({
      ...{ verb, action, done, run },
      danger: type === 'remove' || type === 'leave',
      preview: { command: { type, machine: machine.ref } },
    }));
}

function rowsOf(machine: Machine): (Row | false)[] {
  const { name, ref, role, member, standby } = machine;
  const { ladder, cluster } = client();
  if (member === undefined) {
    const approve = () => ladder.standbyApprove(ref);
    return [
      !!standby?.untrusted && ['approve', 'Approve', `Trust ${name} with all data`, `${name} is approved.`, approve],
    ];
  }
  const { id, draining } = member;
  return [
    role === 'voter' && [
      'move-leader',
      'Make leader',
      `Make ${name} the leader`,
      `${name} leads.`,
      () => moveLeader(id),
    ],
    role === 'learner' && ['promote', 'Promote', `Give ${name} a vote`, `${name} votes.`, () => ladder.promote(id)],
    votes(machine) && [
      'demote',
      'Demote',
      `Take the vote from ${name}`,
      `${name} is a learner.`,
      () => ladder.demote(id),
    ],
    votes(machine) &&
      !draining && [
        'replace',
        'Replace',
        `Replace ${name} by a spare machine`,
        `${name} is being replaced.`,
        () => ladder.replace(id),
      ],
    draining
      ? ['cancel-drain', 'Cancel drain', `Keep ${name} in the cluster`, `${name} stays.`, () => ladder.cancelDrain(id)]
      : ['drain', 'Drain', `Take ${name} out when it is safe`, `${name} is draining.`, () => ladder.drain(id)],
    ['leave', 'Leave', `Have ${name} hand over and stop`, `${name} has left.`, () => leave(id)],
    ['remove', 'Remove', `Remove ${name} from the cluster now`, `${name} is removed.`, () => cluster.memberRemove(id)],
  ];
}

/** As in etcd, only the leader takes this call: no member passes it on. */
async function moveLeader(id: number): Promise<void> {
  const leader = picture().state.status?.members.find(({ isLeader }) => isLeader);
  const endpoint = leader?.clientUrls.find((url) => ENDPOINTS.includes(url));
  try {
    await client().maintenance.moveLeader(id, { endpoint });
  } catch (error) {
    if (etcdErrorName((error as Error).message) !== 'notLeader') throw error;
    throw new Error(
      'Only the leader takes this command, and this page is connected to another member. Open the console at the leader, or run "ctl move-leader".',
    );
  }
}

async function leave(id: number): Promise<void> {
  const { left, waitsFor } = await client().ladder.leave(id);
  if (!left) throw new Error(`It has not left within a minute, and stays: ${waitsFor}`);
}
