// The alarms that are raised, each with what to do.
import { AlarmType, type ClusterAlarm, type ClusterState } from '@understudy/protocol';
import { useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Confirm } from '../ui/dialog.js';
import { Card } from '../ui/layout.js';
import { Notice } from '../ui/states.js';
import { whyNoCommand } from './command-dialog.js';
import { Prose } from './prose.js';

/** These stop writes until an operator clears them. The alarms of the automation end by themselves. */
const BLOCKING = new Map([
  ['NOSPACE', { alarm: AlarmType.NOSPACE, effect: 'If the data still exceeds the quota, the alarm comes back.' }],
  ['CORRUPT', { alarm: AlarmType.CORRUPT, effect: 'If that member still has other data, clients may read it.' }],
]);

export function hasAlarms({ alarms, backup }: ClusterState): boolean {
  return alarms.length > 0 || Boolean(backup?.error);
}

export function Alarms({ state }: { readonly state: ClusterState }) {
  const { alarms, backup } = state;
  if (!hasAlarms(state)) return null;
  return (
    <Card title="Alarms">
      {alarms.map((alarm) => (
        <Alarm key={`${alarm.kind} ${alarm.memberId}`} {...alarm} />
      ))}
      {backup?.error && (
        <Notice tone="warn" title="Backups are failing">
          <p>
            <Prose text={backup.error} />
          </p>
          <p>What to do: Check that the members can write to {backup.url}. They keep trying.</p>
        </Notice>
      )}
    </Card>
  );
}

function Alarm({ kind, memberId, text, advice }: ClusterAlarm) {
  const [asks, setAsks] = useState(false);
  const blocking = BLOCKING.get(kind);
  return (
    <Notice tone={blocking ? 'bad' : 'warn'} title={<Prose text={text} />}>
      <p>
        What to do: <Prose text={advice} />
      </p>
      {blocking && (
        <Button small forbidden={whyNoCommand()} onClick={() => setAsks(true)}>
          Clear {kind}
        </Button>
      )}
      {blocking && asks && (
        <Confirm
          title={`Clear the alarm ${kind}`}
          action="Clear it and accept writes"
          done="The alarm is cleared."
          run={() => client().maintenance.disarm({ memberId, alarm: blocking.alarm })}
          onClose={() => setAsks(false)}
        >
          <p>The cluster takes writes again once no alarm is left. {blocking.effect}</p>
        </Confirm>
      )}
    </Notice>
  );
}
