// All that is known of one machine, and its commands.
import './machine-dialog.css';
import type { ClusterState } from '@understudy/protocol';
import { Fragment } from 'preact';
import { useState } from 'preact/hooks';
import { Button } from '../ui/button.js';
import { Dialog } from '../ui/dialog.js';
import { bytes, count, duration, plural } from '../ui/format.js';
import { Badge, type Fact, Facts } from '../ui/layout.js';
import { ChangeAddress } from './change-address.js';
import { CommandDialog, whyNoCommand } from './command-dialog.js';
import { commandsOf, type MachineCommand } from './machine-commands.js';
import type { Machine } from './machines.js';
import { Remarks } from './timeline.js';

/** How the commands differ, by their type. */
const EFFECTS: Readonly<Record<string, string>> = {
  add: 'Makes it a learner that votes if a voter fails or is missing.',
  approve: 'Lets it be activated, which gives it a copy of all data.',
  'move-leader': 'Transfers the leadership to it.',
  promote: 'Makes it a voter.',
  demote: 'Takes its vote. It stays in the cluster as a learner, with its data.',
  replace: 'Removes it only after a learner or standby has taken over its vote. The number of voters stays the same.',
  drain:
    'Removes it once that is safe. A spare machine takes over its vote if there is one; otherwise the cluster shrinks.',
  'cancel-drain': 'Keeps it in the cluster.',
  leave: 'Hands over its vote, with or without a replacement, and shuts down its process.',
  remove: 'Removes it at once, without waiting for a replacement. For a machine that is gone for good.',
};

interface MachineDialogProps {
  readonly machine: Machine;
  readonly state: ClusterState;
  readonly onClose: () => void;
}

export function MachineDialog({ machine, state, onClose }: MachineDialogProps) {
  const [command, setCommand] = useState<MachineCommand | 'address'>();
  const { name, role, health, member, standby } = machine;
  if (command === 'address') return member && <ChangeAddress machine={machine} member={member} onClose={onClose} />;
  if (command !== undefined) return <CommandDialog command={command} onClose={onClose} />;
  const commands = commandsOf(machine);
  const forbidden = whyNoCommand();
  return (
    <Dialog title={name} wide onClose={onClose}>
      <div class="row">
        <Badge>{role}</Badge>
        <Badge tone={health.tone}>{health.text}</Badge>
      </div>
      <Facts items={factsOf(machine, state)} />
      <Remarks
        title="Eligibility to vote"
        texts={((member ?? standby)?.verdict?.reasons ?? [])
          .filter(({ code }) => code !== 'not-approved')
          .map(({ text, remedy }) => `${text}. ${remedy}`)}
      />
      <Remarks title="Waiting" texts={[member?.hold, standby?.untrusted].flatMap((text) => text || [])} />
      {commands.length > 0 && (
        <div class="machine-commands">
          {member && (
            <>
              <Button forbidden={forbidden} onClick={() => setCommand('address')}>
                Change address
              </Button>
              <p>Tells the other members its new peer URL.</p>
            </>
          )}
          {commands.map((each) => (
            <Fragment key={each.verb}>
              <Button kind={each.danger ? 'danger' : undefined} forbidden={forbidden} onClick={() => setCommand(each)}>
                {each.verb}
              </Button>
              <p>{EFFECTS[each.preview?.command?.type ?? '']}</p>
            </Fragment>
          ))}
        </div>
      )}
      {commands.length > 0 && <p class="muted">{forbidden ?? 'Each command shows a preview before it runs.'}</p>}
    </Dialog>
  );
}

function factsOf({ ref, zone, member, standby }: Machine, { reports, timeMs, confirmed }: ClusterState): Fact[] {
  const report = reports.find(({ id }) => id === member?.id);
  const since = (atMs: number): string => duration(Math.max(0, timeMs - atMs));
  const { clientUrls = [], peerUrls = [] } = member ?? standby ?? {};
  return [
    [member ? 'ID' : 'Registration', ref],
    ['Zone', zone],
    ['Client URLs', clientUrls.join(' ')],
    ['Peer URLs', peerUrls.join(' ')],
    ['Version', report?.version],
    ['Running for', report && since(report.startedMs)],
    ['In this role for', report && since(report.roleSinceMs)],
    ['Lag', member && confirmed && plural(member.lag, 'entry', 'entries')],
    ['Last index', report && count(report.lastIndex)],
    ['Applied index', report && count(report.appliedIndex)],
    ['Size on disk', report && bytes(report.diskBytes)],
    ['Free disk', report?.freeBytes !== undefined && bytes(report.freeBytes)],
    ['Added by', member?.origin],
    ['Promotion', member?.role === 'learner' && member.promotion],
    ['Failed activations', standby?.failedActivations],
  ];
}
