// Steps that the leader will take, or would take, each with the failure tolerance after it.
import './timeline.css';
import type { PlanHold, TimelineStep } from '@understudy/protocol';
import { duration, plural } from '../ui/format.js';
import { Badge } from '../ui/layout.js';
import { Prose } from './prose.js';

interface TimelineProps {
  readonly label: string;
  readonly steps: readonly TimelineStep[];
  /** With these two, each step is a button. */
  readonly selected?: number;
  readonly onSelect?: (at: number) => void;
}

export function Timeline({ label, steps, selected, onSelect }: TimelineProps) {
  return (
    <ol class="timeline" aria-label={label}>
      {steps.map((step, at) => (
        <li key={at} data-tone={toneOf(step)}>
          {onSelect === undefined ? (
            <div>
              <Step step={step} />
            </div>
          ) : (
            <button type="button" aria-current={at === selected ? 'step' : undefined} onClick={() => onSelect(at)}>
              <Step step={step} />
            </button>
          )}
        </li>
      ))}
    </ol>
  );
}

const hasQuorum = ({ answeringVoters, voters }: TimelineStep): boolean => 2 * answeringVoters > voters;

const toneOf = (step: TimelineStep) => (!hasQuorum(step) ? 'bad' : step.failureTolerance === 0 ? 'warn' : 'good');

function toleranceOf(step: TimelineStep): string {
  if (!hasQuorum(step)) return 'no quorum';
  return step.failureTolerance === 0 ? 'no failure tolerance' : `survives ${plural(step.failureTolerance, 'failure')}`;
}

export function timeOf({ type, afterMs, isTimeUnknown }: TimelineStep): string {
  if (type === 'now') return 'Now';
  if (isTimeUnknown) return 'Unknown';
  return afterMs < 500 ? 'At once' : `In ${duration(Math.round(afterMs / 1000) * 1000)}`;
}

function Step({ step }: { readonly step: TimelineStep }) {
  return (
    <>
      <span class="step-head">
        <strong>{timeOf(step)}</strong> <Badge tone={toneOf(step)}>{toleranceOf(step)}</Badge>
      </span>{' '}
      <span>
        <Prose text={step.text} />
      </span>
    </>
  );
}

/** The title of a forecast's holds, whose texts are in the present tense. */
export const END_OF_FORECAST = 'At the end of this forecast, the leader would report';

/** What the leader holds back, and why. */
export function Holds({ title, holds }: { readonly title: string; readonly holds: readonly PlanHold[] }) {
  const lacksStandby = new Set(holds.filter(({ reason }) => reason === 'no-standby').map(({ memberId }) => memberId));
  // A failover that no machine is there for is not announced.
  const shown = holds.filter(({ reason, memberId }) => !(reason === 'suspect' && lacksStandby.has(memberId)));
  return <Remarks title={title} texts={shown.map(({ text }) => text)} />;
}

/** Thousands of standbys may each have a remark. */
const MAX_REMARKS = 6;

export function Remarks({ title, texts }: { readonly title: string; readonly texts: readonly string[] }) {
  if (texts.length === 0) return null;
  const distinct = [...new Set(texts)];
  return (
    <div class="remarks">
      <strong>{title}</strong>
      <ul class="muted">
        {distinct.slice(0, MAX_REMARKS).map((text) => (
          <li key={text}>
            <Prose text={text} />
          </li>
        ))}
        {distinct.length > MAX_REMARKS && <li>and {distinct.length - MAX_REMARKS} more</li>}
      </ul>
    </div>
  );
}
