// Tells the cluster that a member has another peer URL.
import type { LadderMember } from '@understudy/protocol';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Field } from '../ui/fields.js';
import { type Command, CommandDialog } from './command-dialog.js';
import type { Machine } from './machines.js';

interface ChangeAddressProps {
  readonly machine: Machine;
  readonly member: LadderMember;
  readonly onClose: () => void;
}

export function ChangeAddress({ machine: { name, ref }, member, onClose }: ChangeAddressProps) {
  const [text, setText] = useState(member.peerUrls.join(' '));
  const peerUrls = urlsIn(text);
  const command: Command = {
    action: `Reach ${name} at this address`,
    done: `The members now dial ${name} at ${peerUrls.join(' ')}.`,
    preview: peerUrls.length === 0 ? undefined : { command: { type: 'update', machine: ref, peerUrls } },
    run: (options) => client().cluster.memberUpdate(member.id, peerUrls, options),
  };
  return (
    <CommandDialog command={command} onClose={onClose}>
      <Field label="Peer URL" hint="If its machine does not listen there, it is cut off from the others.">
        <input value={text} onInput={(event) => setText(event.currentTarget.value)} />
      </Field>
    </CommandDialog>
  );
}

export function urlsIn(text: string): string[] {
  return text.match(/[^\s,]+/g) ?? [];
}
