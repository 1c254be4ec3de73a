// Announces a new member to the cluster.
import { AddedRole, LadderService } from '@understudy/protocol';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Field, TextField } from '../ui/fields.js';
import { urlsIn } from './change-address.js';
import { type Command, CommandDialog } from './command-dialog.js';

const KINDS = {
  'future voter': { role: 'join', promote: '', text: 'Voter, once it has caught up' },
  learner: { role: 'learner', promote: '', text: 'Learner, until a command promotes it' },
  spare: { role: 'learner', promote: 'size,failover', text: 'Spare, until a voter fails or is missing' },
  reader: { role: 'reader', promote: '', text: 'Reader, which never votes' },
} as const;

const ROLES = { join: AddedRole.JOIN, learner: AddedRole.LEARNER, reader: AddedRole.READER };

type Kind = keyof typeof KINDS;

interface Newcomer {
  readonly name: string;
  readonly peerUrls: string[];
  readonly zone: string;
}

export function addCommand(kind: Kind, { name, peerUrls, zone }: Newcomer): Command {
  const { role, promote } = KINDS[kind];
  const member = { peerUrls, zone, promote };
  const isFilledIn = name !== '' && peerUrls.length > 0;
  return {
    action: `Add a ${kind}`,
    done: `${name} is added.`,
    preview: isFilledIn ? { command: { type: 'add', machine: name, role, ...member } } : undefined,
    run: (options) => client().call(LadderService.methods.memberAdd, { name, role: ROLES[role], ...member }, options),
  };
}

export function AddMember({ onClose }: { readonly onClose: () => void }) {
  const [name, setName] = useState('');
  const [urls, setUrls] = useState('');
  const [zone, setZone] = useState('');
  const [kind, setKind] = useState<Kind>('future voter');
  const command = addCommand(kind, { name: name.trim(), peerUrls: urlsIn(urls), zone: zone.trim() });
  return (
    <CommandDialog command={command} onClose={onClose}>
      <p class="muted">
        The page then shows the command that starts it. A standby need not be added: start it with{' '}
        <code>--cluster-dir</code> or <code>--join</code>.
      </p>
      <TextField label="Name" hint="Without commas or equals signs." pattern="[^,=]+" onInput={setName} />
      <TextField label="Peer URL" hint="Where the other members will reach it: https://HOST:2380." onInput={setUrls} />
      <Field label="Role">
        <select value={kind} onChange={(event) => setKind(event.currentTarget.value as Kind)}>
          {Object.entries(KINDS).map(([value, { text }]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      </Field>
      <TextField optional label="Zone" hint="Optional." onInput={setZone} />
    </CommandDialog>
  );
}
