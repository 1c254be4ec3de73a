// The layout of `status`: sections under headings, with sentences that wrap and a table without a frame.
import { shortenLabels } from '@understudy/membership';
import { hasNamesake } from '@understudy/membership/internal';
import type { ClusterState, LadderMember } from '@understudy/protocol';
import { clusterHealth, problemGroups } from '@understudy/protocol/internal';
import { hexId } from '../byte-text.js';
import { gapAfter, linesOf, measure, share, wrapped } from '../columns.js';
import type { Table } from '../report.js';
import { visible, widthOf } from '../visible-text.js';

const INDENT = '  ';
const GAP = '  ';

/** One without content is left out. */
export type Section = readonly [heading: string, content: readonly string[] | Table];

/** Turns the sections into lines. */
export type Layout = (sections: readonly Section[], state: ClusterState) => string[];

export function screen(sections: readonly Section[], columns: number): string[] {
  const room = columns - INDENT.length;
  return sections
    .map(([heading, content]) => ({
      heading,
      lines: 'titles' in content ? table(content, room) : prose(content, room),
    }))
    .filter(({ lines }) => lines.length > 0)
    .flatMap(({ heading, lines }) => ['', heading, ...lines.map((line) => (INDENT + line).trimEnd())])
    .slice(1);
}

/** Whether the titles and each row take one line. */
export function fitsWidth(content: Table, columns: number): boolean {
  return table(content, columns - INDENT.length).length === content.rows.length + 1;
}

/** The further lines of a sentence are indented. */
function prose(sentences: readonly string[], room: number): string[] {
  return sentences.flatMap((sentence) => {
    const [first = '', ...rest] = wrapped(visible(sentence), room - INDENT.length);
    return [first, ...rest.map((line) => INDENT + line)];
  });
}

/** Columns without a value are left out. A name that would be broken gets a line of its own, above its row. */
function table({ titles, rows }: Table, room: number): string[] {
  const isFilled = (_: string, at: number): boolean => rows.some((row) => row[at] !== '');
  const [head = [], ...body] = [titles, ...rows].map((row) => row.filter(isFilled).map(visible));
  const fit = (all: readonly string[][]): number[] => share(measure(head, all), room - GAP.length * (head.length - 1));
  const [nameWidth = 0] = fit(body);
  const split = body.map(([name = '', ...rest]) =>
    widthOf(name) > nameWidth
      ? { above: wrapped(name, room), row: ['', ...rest] }
      : { above: [], row: [name, ...rest] },
  );
  const widths = fit(split.map(({ row }) => row));
  const lines = (row: readonly string[]): string[] =>
    linesOf(row, widths).map((cells) => cells.map((cell, at) => cell + gapAfter(cell, widths[at] as number)).join(GAP));
  return [...lines(head), ...split.flatMap(({ above, row }) => [...above, ...lines(row)])];
}

export function headline(state: ClusterState): { level: string; sentence: string } {
  const { level, sentence } = clusterHealth(state);
  const gap = state.problems?.items.find(({ code }) => code === 'status-incomplete');
  return level === 'Healthy' && gap !== undefined
    ? { level: 'Unknown', sentence: `${gap.text}.` }
    : { level, sentence };
}

export function healthLine(state: ClusterState): string {
  const { level, sentence } = headline(state);
  return `${level}. ${sentence}`;
}

/** The sections DRAINED and NEXT have these. */
const SHOWN_ELSEWHERE = ['standby-drained', 'paused'];

/** Problems of one kind share a line and a remedy. A critical one begins with its code. A remedy may end with a line to copy. */
export function problemLines(state: ClusterState): string[] {
  const groups = problemGroups(state).filter(([{ code }]) => !SHOWN_ELSEWHERE.includes(code));
  return groups.flatMap((group) => {
    const [{ code, severity }] = group;
    const [remedy = '', ...toCopy] = group[0].remedy.split('\n');
    const text = [...new Set(group.map((problem) => problem.text))].join('; ');
    const line = remedy === '' ? text : `${text}. ${remedy}`;
    return [severity === 'critical' ? `${code.toUpperCase()}: ${line}` : line, ...toCopy];
  });
}

/** A member has no name before its first start. */
export function nameOf({ id, name }: Pick<LadderMember, 'id' | 'name'>): string {
  return name === '' ? hexId(id) : name;
}

const ROLES = ['voter', 'learner', 'reader'];

/** Voters first, then by name. */
export function inLadderOrder(a: LadderMember, b: LadderMember): number {
  return ROLES.indexOf(a.role) - ROLES.indexOf(b.role) || nameOf(a).localeCompare(nameOf(b), 'en', { numeric: true });
}

/** The first URL as `--endpoints` takes it. */
export function endpointOf({ clientUrls }: Pick<LadderMember, 'clientUrls'>): string {
  return clientUrls[0]?.replace(/^http:\/\//, '') ?? '-';
}

/** `2 of 3 voters answer` */
export function answerCount(answering: number, voters: number): string {
  return `${answering} of ${voters} ${voters === 1 ? 'voter' : 'voters'} ${answering === 1 ? 'answers' : 'answer'}`;
}

/** With one decimal below 10, and none from there. */
export function short(value: number): string {
  return value.toFixed(value < 10 ? 1 : 0);
}

/** In its largest unit, of which there are at least two. */
export function age(ms: number): string {
  const seconds = Math.max(1, Math.round(ms / 1000));
  const units = [
    ['d', 86_400],
    ['h', 3600],
    ['m', 60],
  ] as const;
  const [unit, size] = units.find(([, each]) => seconds >= 2 * each) ?? ['s', 1];
  return `${Math.floor(seconds / size)}${unit}`;
}

/** Refers to the cluster's current machines by name alone, unless several members have that name. */
export function withNames(text: string, { status, standbys }: ClusterState): string {
  const members = status?.members ?? [];
  const registered = [...members, ...standbys]
    .filter(({ registration }) => registration !== '')
    .map(({ name, registration }) => ({ name, id: Number.parseInt(registration, 16) }));
  return shortenLabels(text, [...members.filter((member) => !hasNamesake(member, members)), ...registered]);
}
