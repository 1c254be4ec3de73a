// The commands for the whole cluster: to pause the automation, and to add a member.
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { AddMember } from './add-member.js';
import { type Command, CommandDialog, whyNoCommand } from './command-dialog.js';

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
