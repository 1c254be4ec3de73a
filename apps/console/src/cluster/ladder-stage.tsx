// The ladder, and beside it the future: what the leader will do, or would do if the marked machines failed.
import type { ClusterState, WhatIfResponse } from '@understudy/protocol';
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { client } from '../session/session.js';
import { Button } from '../ui/button.js';
import { Badge, Card } from '../ui/layout.js';
import { Empty, Loaded } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { Ladder } from './ladder.js';
import { MachineDialog } from './machine-dialog.js';
import { type Machine, machinesAfter, machinesOf } from './machines.js';
import { Prose } from './prose.js';
import { END_OF_FORECAST, Holds, Remarks, Timeline, timeOf } from './timeline.js';

const STEP_MS = 1200;
/** The cluster changes while a what-if is shown. */
const REFRESH_MS = 3000;

interface StageProps {
  readonly state: ClusterState;
  /** No machine answers, so the state says nothing about the present or the future. */
  readonly isOld: boolean;
  /** On a wide screen these follow the ladder, and the future. Each column has its own length. */
  readonly below: ComponentChildren;
  readonly aside: ComponentChildren;
}

export function LadderStage({ state, isOld, below, aside }: StageProps) {
  const machines = machinesOf(state);
  const [marked, setMarked] = useState<ReadonlySet<string>>(new Set());
  const [opened, setOpened] = useState<Machine>();
  const fail = machines.filter(({ key }) => marked.has(key)).map(({ ref }) => ref);
  const whatIf = useLoad(
    async (signal) => (fail.length === 0 ? undefined : client().ladder.whatIf({ fail }, { signal })),
    [fail.join()],
    fail.length === 0 ? undefined : REFRESH_MS,
  );
  const player = usePlayer(whatIf.value?.steps.length ?? 0);
  const step = player.at === 0 ? undefined : whatIf.value?.steps[player.at];
  const mark = (some: readonly Machine[]): void => {
    const next = new Set(marked);
    const unmarks = some.every(({ key }) => marked.has(key));
    for (const { key } of some) next[unmarks ? 'delete' : 'add'](key);
    setMarked(next);
    player.select(0);
  };
  // A member keeps its ref when it gets a name, and a standby its key when it becomes a member.
  const machine = machines.find(({ ref }) => ref === opened?.ref) ?? machines.find(({ key }) => key === opened?.key);
  if (opened && !machine) setOpened(undefined);
  const hint = step ? (
    <Badge tone="accent">Simulation: {timeOf(step).toLowerCase()}</Badge>
  ) : (
    <small class="muted">Click a machine or zone to preview its failure</small>
  );
  return (
    <div class="stage" data-simulated={step !== undefined} data-old={isOld} data-what-if={fail.length > 0}>
      <Card title="Ladder" actions={hint} flush>
        <Ladder
          machines={step ? machinesAfter(step, machines, fail) : machines}
          marked={marked}
          onMark={mark}
          onOpen={setOpened}
        />
      </Card>
      <div class="stack stage-aside">
        {fail.length === 0 ? (
          !isOld && <Next state={state} />
        ) : (
          <Card
            title="What if"
            actions={
              <>
                <Button small kind="primary" icon="play" onClick={player.play}>
                  Play
                </Button>
                <Button small onClick={() => setMarked(new Set())}>
                  Clear
                </Button>
              </>
            }
          >
            <Loaded load={whatIf}>{(answer) => answer && <Outcome answer={answer} player={player} />}</Loaded>
          </Card>
        )}
        {aside}
      </div>
      <div class="stack">{below}</div>
      {machine && <MachineDialog machine={machine} state={state} onClose={() => setOpened(undefined)} />}
    </div>
  );
}

interface Player {
  /** The step that the ladder shows; 0 is the real cluster. */
  readonly at: number;
  readonly select: (at: number) => void;
  readonly play: () => void;
}

function usePlayer(steps: number): Player {
  const [{ at, plays }, set] = useState({ at: 0, plays: false });
  useEffect(() => {
    if (!plays || at + 1 >= steps) return undefined;
    const timer = setTimeout(() => set({ at: at + 1, plays }), at === 0 ? STEP_MS / 3 : STEP_MS);
    return () => clearTimeout(timer);
  }, [at, plays, steps]);
  return { at, select: (next) => set({ at: next, plays: false }), play: () => set({ at: 0, plays: true }) };
}

function Outcome({ answer, player }: { readonly answer: WhatIfResponse; readonly player: Player }) {
  return (
    <>
      <p role="status">
        <Prose text={answer.summary} />
      </p>
      <Timeline label="Steps of the what-if" steps={answer.steps} selected={player.at} onSelect={player.select} />
      <Holds title={END_OF_FORECAST} holds={answer.holds} />
      <Remarks title="The times assume" texts={answer.assumptions} />
    </>
  );
}

function Next({ state: { next, status, notes, problems, confirmed } }: { readonly state: ClusterState }) {
  return (
    <Card title="What happens next">
      {next.length > 0 ? (
        <Timeline label="Next steps" steps={next} />
      ) : !confirmed ? (
        <Empty icon="pause" title="Nothing, without a leader">
          Only a leader changes members.
        </Empty>
      ) : status?.paused ? (
        <Empty icon="pause" title="The automation is paused">
          No failed voter is replaced until you resume it.
        </Empty>
      ) : (
        <Empty icon="list" title="No membership change is planned">
          The leader's next steps appear here, with their times and reasons.
        </Empty>
      )}
      <Holds title="Waiting" holds={status?.holds ?? []} />
      {problems === undefined && <Remarks title="Notes" texts={notes} />}
    </Card>
  );
}
