// Folds consecutive events that read the same into one row. Pure.
import type { ClusterEvent } from '@understudy/protocol';

export interface EventRun {
  readonly first: ClusterEvent;
  last: ClusterEvent;
  times: number;
}

const SHOWN_FIELDS = ['kind', 'text', 'outcome', 'detail', 'user'] as const;

export function eventRuns(events: readonly ClusterEvent[]): EventRun[] {
  const runs: EventRun[] = [];
  for (const event of events) {
    const run = runs.at(-1);
    if (run !== undefined && SHOWN_FIELDS.every((field) => run.first[field] === event[field])) {
      run.last = event;
      run.times += 1;
    } else runs.push({ first: event, last: event, times: 1 });
  }
  return runs;
}
