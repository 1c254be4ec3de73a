// Asks before a command. It shows what the leader's planner says will follow, and is not given without that preview.
import type { WhatIf, WhatIfResponse } from '@understudy/client';
import type { ComponentChildren } from 'preact';
import { client, isLive, needsRoot } from '../session/session.js';
import { Confirm, type Run } from '../ui/dialog.js';
import { Loaded, Notice } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';
import { Prose } from './prose.js';
import { END_OF_FORECAST, Holds, Timeline } from './timeline.js';

export interface Command {
  /** Names the effect; it is the title, and the text of the button. */
  readonly action: string;
  readonly done: string;
  readonly danger?: boolean;
  /** Undefined while the form is not filled in. */
  readonly preview: WhatIf | undefined;
  readonly run: Run;
}

const REFRESH_MS = 2000;
const TYPING_MS = 200;

/** Why no command can be given now; undefined if one can. */
export function whyNoCommand(): string | undefined {
  return isLive.value ? needsRoot.value : 'This needs a cluster with a leader.';
}

interface CommandDialogProps {
  readonly command: Command;
  readonly onClose: () => void;
  /** The fields of a form, or an explanation. */
  readonly children?: ComponentChildren;
}

export function CommandDialog({ command: { preview, ...command }, onClose, children }: CommandDialogProps) {
  const load = useLoad(
    async (signal) => {
      await new Promise((resolve) => setTimeout(resolve, TYPING_MS));
      return preview && client().ladder.whatIf(preview, { signal });
    },
    [JSON.stringify(preview)],
    REFRESH_MS,
  );
  const unfit =
    preview === undefined
      ? 'Fill in the form first.'
      : load.value === undefined
        ? 'There is no preview yet.'
        : load.value.refusal || undefined;
  const run: Run = async (options) => {
    const fresh = await client().ladder.whatIf(preview, options);
    if (load.value !== undefined && !isRiskier(fresh, load.value)) return await command.run(options);
    throw new Error('The cluster has changed, and this is now riskier than its preview. Nothing was done.');
  };
  return (
    <Confirm {...command} run={run} title={command.action} forbidden={whyNoCommand() ?? unfit} onClose={onClose}>
      {children}
      {preview && <Loaded load={load}>{(answer) => answer && <Preview answer={answer} />}</Loaded>}
    </Confirm>
  );
}

function isRiskier(fresh: WhatIfResponse, displayed: WhatIfResponse): boolean {
  return fresh.lowestTolerance < displayed.lowestTolerance || (fresh.losesQuorum && !displayed.losesQuorum);
}

function Preview({ answer }: { readonly answer: WhatIfResponse }) {
  const { refusal, summary, steps, holds, losesQuorum, lowestTolerance, outcome } = answer;
  const warnings = (outcome?.warnings ?? []).map(({ text, remedy }) => `${text}. ${remedy}`);
  // The summary stops where the leader has to wait.
  const notes = outcome?.notes.length ? [outcome.text, ...outcome.notes] : [];
  const isRisky = warnings.length > 0 || lowestTolerance < (steps[0]?.failureTolerance ?? 0);
  const tone = refusal || losesQuorum ? 'bad' : isRisky ? 'warn' : 'accent';
  return (
    <>
      <div role="status">
        <Notice tone={tone} title={refusal ? 'The leader would refuse this' : 'What will happen'}>
          <p>
            <Prose text={refusal || summary} />
          </p>
          {[...notes, ...warnings].map((text) => (
            <p key={text}>
              <Prose text={text} />
            </p>
          ))}
        </Notice>
      </div>
      {!refusal && <Timeline label="Preview" steps={steps} />}
      {!refusal && <Holds title={END_OF_FORECAST} holds={holds} />}
    </>
  );
}
