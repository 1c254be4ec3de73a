// The commands that apply to one machine in its present role.
import { LadderService } from '@understudy/protocol';
import { client } from '../session/session.js';
import type { Run, RunOptions } from '../ui/dialog.js';
import { addCommand } from './add-member.js';
import type { Command } from './command-dialog.js';
import { type Machine, votes } from './machines.js';

export interface MachineCommand extends Command {
  /** The short text of the button that opens it. */
  readonly verb: string;
}

type Row = readonly [type: string, verb: string, action: string, done: string, run: Run];

export function commandsOf(machine: Machine): MachineCommand[] {
  const { standby } = machine;
  const commands = rowsOf(machine)
    .filter((row) => row !== false)
    .map(([type, verb, action, done, run]) => ({
      ...{ verb, action, done, run },
      danger: type === 'remove' || type === 'leave',
      preview: { command: { type, machine: machine.ref } },
    }));
  if (!standby?.drained || !standby.connected || standby.standbyOnly) return commands;
  return [...commands, { ...addCommand('spare', { ...standby, name: machine.name }), verb: 'Use again' }];
}

function rowsOf(machine: Machine): (Row | false)[] {
  const { name, ref, role, member, standby } = machine;
  const { ladder, cluster } = client();
  if (member === undefined) {
    const approve: Run = (options) => ladder.standbyApprove(ref, options);
    return [
      !!standby?.untrusted && ['approve', 'Approve', `Trust ${name} with all data`, `${name} is approved.`, approve],
      standby?.connected === false && [
        'remove-standby',
        'Remove',
        `Forget the standby ${name}`,
        `${name} is removed.`,
        (options) => ladder.standbyRemove(ref, options),
      ],
    ];
  }
  const { id, draining } = member;
  return [
    role === 'voter' && [
      'move-leader',
      'Make leader',
      `Make ${name} the leader`,
      `${name} leads.`,
      (options) => client().call(LadderService.methods.transferLeadership, { targetId: id }, options),
    ],
    role === 'learner' && [
      'promote',
      'Promote',
      `Give ${name} a vote`,
      `${name} votes.`,
      (options) => ladder.promote(id, options),
    ],
    votes(machine) && [
      'demote',
      'Demote',
      `Take the vote from ${name}`,
      `${name} is a learner.`,
      (options) => ladder.demote(id, options),
    ],
    votes(machine) &&
      !draining && [
        'replace',
        'Replace',
        `Replace ${name} by a spare machine`,
        `${name} is being replaced.`,
        (options) => ladder.replace(id, {}, options),
      ],
    draining
      ? [
          'cancel-drain',
          'Cancel drain',
          `Keep ${name} in the cluster`,
          `${name} stays.`,
          (options) => ladder.cancelDrain(id, options),
        ]
      : [
          'drain',
          'Drain',
          `Take ${name} out when it is safe`,
          `${name} is draining.`,
          (options) => ladder.drain(id, options),
        ],
    ['leave', 'Leave', `Have ${name} hand over and stop`, `${name} has left.`, (options) => leave(id, options)],
    [
      'remove',
      'Remove',
      `Remove ${name} from the cluster now`,
      `${name} is removed.`,
      (options) => cluster.memberRemove(id, options),
    ],
  ];
}

async function leave(id: number, options: RunOptions): Promise<void> {
  const { left, waitsFor } = await client().ladder.leave(id, options);
  if (!left) throw new Error(`It has not left, and stays: ${waitsFor}`);
}
