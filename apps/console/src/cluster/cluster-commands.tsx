// The commands for the whole cluster: to pause the automation, and to add a member.
import type { AddedMember } from '@understudy/client';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Field } from '../ui/fields.js';
import { urlsIn } from './change-address.js';
import { type Command, CommandDialog, whyNoCommand } from './command-dialog.js';

type Role = NonNullable<AddedMember['role']>;

const ROLES: readonly (readonly [Role, string])[] = [
  ['join', 'Voter, once it has caught up'],
  ['learner', 'Learner, until a command promotes it'],
  ['reader', 'Reader, which never votes'],
];

const PAUSE: Command = {
  action: 'Stop all automatic changes',
  done: 'The automation is paused.',
  preview: { command: { type: 'pause' } },
  run: (options) => client().ladder.pause(options),
};

const RESUME: Command = {
  action: 'Allow automatic changes again',
  done: 'The automation runs.',
  preview: { command: { type: 'resume' } },
  run: (options) => client().ladder.resume(options),
};

export function ClusterCommands({ paused }: { readonly paused: boolean }) {
  const [opened, setOpened] = useState<Command | 'add'>();
  const close = (): void => setOpened(undefined);
  const forbidden = whyNoCommand();
  return (
    <>
      <Button icon={paused ? 'play' : 'pause'} forbidden={forbidden} onClick={() => setOpened(paused ? RESUME : PAUSE)}>
        {paused ? 'Resume' : 'Pause'} automation
      </Button>
      <Button icon="plus" forbidden={forbidden} onClick={() => setOpened('add')}>
        Add member
      </Button>
      {opened === 'add' ? <AddMember onClose={close} /> : opened && <CommandDialog command={opened} onClose={close} />}
    </>
  );
}

function AddMember({ onClose }: { readonly onClose: () => void }) {
  const [urls, setUrls] = useState('');
  const [zone, setZone] = useState('');
  const [role, setRole] = useState<Role>('join');
  const member = { peerUrls: urlsIn(urls), role, zone: zone.trim() };
  const command: Command = {
    action: `Add a ${role === 'join' ? 'future voter' : role}`,
    done: 'The member is added. Start its machine with that peer URL, and with --cluster-dir or --join.',
    preview: member.peerUrls.length === 0 ? undefined : { command: { type: 'add', ...member } },
    run: (options) => client().ladder.add(member, options),
  };
  return (
    <CommandDialog command={command} onClose={onClose}>
      <p class="muted">
        A spare machine needs no command: start it with <code>--cluster-dir</code> or <code>--join</code>, and it stands
        by.
      </p>
      <Field label="Peer URL" hint="The address at which the other members will reach it.">
        <input
          placeholder="http://10.0.0.4:2380"
          value={urls}
          onInput={(event) => setUrls(event.currentTarget.value)}
        />
      </Field>
      <Field label="Role">
        <select value={role} onChange={(event) => setRole(event.currentTarget.value as Role)}>
          {ROLES.map(([value, text]) => (
            <option key={value} value={value}>
              {text}
            </option>
          ))}
        </select>
      </Field>
      <Field label="Zone" hint="Optional.">
        <input value={zone} onInput={(event) => setZone(event.currentTarget.value)} />
      </Field>
    </CommandDialog>
  );
}
