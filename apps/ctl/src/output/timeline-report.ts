// What would happen, step by step, with the failure tolerance after each step.
import { formatDuration } from '@understudy/membership';
import { type TimelineStep, WhatIfResponse } from '@understudy/protocol';
import { PAGE_COLUMNS } from './columns.js';
import type { Report } from './report.js';
import { screen } from './status/screen.js';

export function timelineReport(answer: WhatIfResponse, columns = PAGE_COLUMNS): Report<WhatIfResponse> {
  const timeline = { titles: ['AFTER', 'VOTERS UP', 'SURVIVES', 'WHAT HAPPENS'], rows: answer.steps.map(stepRow) };
  const lines = screen(
    [
      ['EFFECT', [answer.summary]],
      ['FORECAST', timeline],
      ['STILL WAITING', answer.holds.map(({ text }) => text)],
      ['ASSUMED', answer.assumptions],
    ],
    Math.min(columns, PAGE_COLUMNS),
  );
  return { type: WhatIfResponse, answer, lines, tables: [timeline] };
}

/** Empty if the answer has no outcome. */
export function outcomeLines(answer: WhatIfResponse): string[] {
  const { outcome } = answer;
  return outcome === undefined ? [] : [outcome.text, ...outcome.notes, ...warningLines(answer)];
}

export function warningLines({ outcome }: WhatIfResponse): string[] {
  return (outcome?.warnings ?? []).flatMap(({ text, remedy }) =>
    `Warning: ${text}. ${remedy}`.split('\n').map((line) => line.trimEnd()),
  );
}

function stepRow(step: TimelineStep): string[] {
  const { afterMs, isTimeUnknown, type, text, voters, answeringVoters, failureTolerance } = step;
  const after = type === 'now' ? 'now' : isTimeUnknown ? 'unknown' : roughly(afterMs);
  const hasQuorum = type !== 'no-quorum' && 2 * answeringVoters > voters;
  return [after, `${answeringVoters} of ${voters}`, hasQuorum ? String(failureTolerance) : 'NO QUORUM', text];
}

function roughly(ms: number): string {
  return ms < 10_000 ? `${Math.round(ms / 100) / 10}s` : formatDuration(Math.round(ms / 1000) * 1000);
}
