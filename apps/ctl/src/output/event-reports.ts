// Events for people: a line each, with the time in UTC. A deletion is followed by the command that undoes it.
import { ClusterEvent, Observation } from '@understudy/protocol';
import type { Report } from './report.js';
import { undoLines } from './undo-command.js';

const KIND_COLUMNS = 8;

/** One report for each event, so that formats for programs have one object each; or one table for all. */
export function eventReports(events: readonly ClusterEvent[], asTable: boolean): Report[] {
  if (!asTable) {
    return events.map((event) => {
      const line = `${timeOf(event)}  ${event.kind.padEnd(KIND_COLUMNS)}  ${eventText(event)}`;
      const undo = event.deletion === undefined ? [] : undoLines(event.deletion);
      return { type: ClusterEvent, answer: event, lines: [line, ...undo.map((text) => `  ${text}`)], tables: [] };
    });
  }
  if (events.length === 0) return [];
  const rows = events.map((event) => [timeOf(event), String(event.term), event.kind, eventText(event)]);
  const tables = [{ titles: ['TIME', 'TERM', 'KIND', 'EVENT'], rows }];
  return [{ type: Observation, answer: Observation.create({ events: [...events] }), lines: [], tables }];
}

export function eventText({ kind, text, outcome, detail, user, member }: ClusterEvent): string {
  if (kind === 'deletion') return `${user || 'a client'} ${text}`;
  const who = kind === 'command' ? ` (${user === '' ? '' : `by ${user} `}at ${member})` : '';
  const isPlain = ['done', 'asked', 'raised', 'cleared'].includes(outcome);
  return `${text}${who}${isPlain ? '' : ` (${[outcome, detail].filter((part) => part !== '').join(': ')})`}`;
}

function timeOf({ timeMs }: ClusterEvent): string {
  const time = new Date(timeMs);
  return Number.isNaN(time.getTime()) ? String(timeMs) : time.toISOString();
}
