// The problems of the cluster, the most severe first, each with what to do.
import { AlarmType, type ClusterState } from '@understudy/protocol';
import { type ProblemGroup, problemGroups } from '@understudy/protocol/internal';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Confirm } from '../ui/dialog.js';
import { Card, type Tone } from '../ui/layout.js';
import { Notice } from '../ui/states.js';
import { whyNoCommand } from './command-dialog.js';
import { Prose } from './prose.js';

/** These stop writes until an operator clears them. The alarms of the automation end by themselves. */
const BLOCKING = new Map([
  ['NOSPACE', { alarm: AlarmType.NOSPACE, effect: 'If the data still exceeds the quota, the alarm comes back.' }],
  ['CORRUPT', { alarm: AlarmType.CORRUPT, effect: 'If the data of that member still differs, clients may read it.' }],
]);

const TONES: Readonly<Record<string, Tone>> = { critical: 'bad', warning: 'warn', info: 'plain' };

export function Problems({ state }: { readonly state: ClusterState }) {
  const groups = problemGroups(state);
  if (groups.length === 0) return null;
  return (
    <Card title="Problems">
      {groups.map((group) => (
        <Problem key={`${group[0].code} ${group[0].memberId || group[0].text}`} group={group} />
      ))}
    </Card>
  );
}

function Problem({ group }: { readonly group: ProblemGroup }) {
  const [{ code, severity, remedy }] = group;
  /** The alarms that the open dialog is about. One that is raised later stays. */
  const [asked, setAsked] = useState<ProblemGroup>();
  const title = group.map(({ text }) => (
    <div key={text}>
      <Prose text={text} />
    </div>
  ));
  const blocking = BLOCKING.get(code);
  return (
    <Notice tone={TONES[severity] ?? 'warn'} title={title}>
      {remedy !== '' && (
        <p>
          What to do: <Prose text={remedy} />
        </p>
      )}
      {blocking && (
        <Button small forbidden={whyNoCommand()} onClick={() => setAsked(group)}>
          Clear {code}
        </Button>
      )}
      {blocking && asked && (
        <Confirm
          title={`Clear the alarm ${code}`}
          action="Clear it and accept writes"
          done="The alarm is cleared."
          run={(options) =>
            Promise.all(
              asked.map(({ memberId }) => client().maintenance.disarm({ memberId, alarm: blocking.alarm }, options)),
            )
          }
          onClose={() => setAsked(undefined)}
        >
          <p>The cluster accepts writes again once no alarm is left. {blocking.effect}</p>
        </Confirm>
      )}
    </Notice>
  );
}
