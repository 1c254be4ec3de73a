// The problems of the cluster, the most severe first, each with what to do.
import { AlarmType, ClusterProblem, type ClusterState } from '@understudy/protocol';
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

/** During an upgrade the page may move to a member of an earlier release, which sends only alarms. */
export function problemsOf({ problems, alarms }: ClusterState): ClusterProblem[] {
  return (
    problems?.items ??
    alarms.map(({ kind: code, memberId, text, advice: remedy }) =>
      ClusterProblem.create({ code, severity: BLOCKING.has(code) ? 'critical' : 'warning', memberId, text, remedy }),
    )
  );
}

export function Problems({ state }: { readonly state: ClusterState }) {
  const problems = problemsOf(state);
  if (problems.length === 0) return null;
  return (
    <Card title="Alarms and problems">
      {problems.map((problem) => (
        <Problem key={`${problem.code} ${problem.memberId || problem.text}`} {...problem} />
      ))}
    </Card>
  );
}

function Problem({ code, severity, memberId, text, remedy }: ClusterProblem) {
  const [asks, setAsks] = useState(false);
  const blocking = BLOCKING.get(code);
  return (
    <Notice tone={TONES[severity] ?? 'warn'} title={<Prose text={text} />}>
      {remedy !== '' && (
        <p>
          What to do: <Prose text={remedy} />
        </p>
      )}
      {blocking && (
        <Button small forbidden={whyNoCommand()} onClick={() => setAsks(true)}>
          Clear {code}
        </Button>
      )}
      {blocking && asks && (
        <Confirm
          title={`Clear the alarm ${code}`}
          action="Clear it and accept writes"
          done="The alarm is cleared."
          run={() => client().maintenance.disarm({ memberId, alarm: blocking.alarm })}
          onClose={() => setAsks(false)}
        >
          <p>The cluster accepts writes again once no alarm is left. {blocking.effect}</p>
        </Confirm>
      )}
    </Notice>
  );
}
