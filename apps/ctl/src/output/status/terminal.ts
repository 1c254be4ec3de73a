// The status on a terminal, where the headline must not scroll away. Measurements appear only if they may explain a
// problem, and a healthy cluster gives up old events and blank lines to fit.
import type { ClusterState } from '@understudy/protocol';
import { clusterHealth } from '@understudy/protocol/internal';
import { wrapped } from '../columns.js';
import type { Table } from '../report.js';
import { visible } from '../visible-text.js';
import { fitsWidth, type Section, screen } from './screen.js';

/** A terminal has 24, and the command and the next prompt take one each. */
const MAX_LINES = 22;
const HINT = '"ctl status --all" also shows resources, timings and clients.';

const SLOWNESS = ['slow', 'disk-slow', 'disk-stalled', 'not-acknowledging', 'flapping'];
const SPACE = ['NOSPACE', 'quota-nearly-full', 'memory-nearly-full', 'disk-full', 'low-memory'];
const DAMAGE = ['CORRUPT', 'members-differ', 'repairing', 'repair-blocked'];

/** The problems and conditions that each section of measurements may explain. */
const EXPLAINS: Readonly<Record<string, readonly string[]>> = {
  RESOURCES: [...SPACE, ...DAMAGE],
  TIMINGS: [...SLOWNESS, 'no-leader'],
  'HEAVIEST CLIENTS': SLOWNESS,
};

/** If the screen is still too long, it ends with the headline again. */
export function terminalScreen(all: readonly Section[], columns: number, state: ClusterState): string[] {
  const codes = [state.condition, ...(state.problems?.items ?? []).map(({ code }) => code)];
  const sections = all
    .filter(([heading]) => EXPLAINS[heading]?.some((code) => codes.includes(code)) ?? true)
    .map(([heading, content]): Section => [heading, 'titles' in content ? narrowed(content, columns) : content]);
  const short = clusterHealth(state).level === 'Healthy' ? shortened(sections, columns) : undefined;
  if (short !== undefined && short.length <= MAX_LINES) return short;
  const lines = screen(sections, columns);
  const [headline = ''] = sentencesOf(sections, 'CLUSTER');
  return lines.length <= MAX_LINES ? lines : [...lines, '', ...wrapped(visible(headline), columns)];
}

function sentencesOf(sections: readonly Section[], heading: string): readonly string[] {
  const content = new Map(sections).get(heading) ?? [];
  return 'titles' in content ? [] : content;
}

function shortened(sections: readonly Section[], columns: number): string[] {
  const lines = screen(sections, columns);
  const hinted = [...lines, '', ...wrapped(HINT, columns)];
  if (hinted.length <= MAX_LINES) return hinted;
  const events = sentencesOf(sections, 'RECENT');
  if (events.length > 0) return shortened([...new Map(sections).set('RECENT', events.slice(1))], columns);
  return lines.length <= MAX_LINES ? lines : lines.filter((line) => line !== '');
}

/** Drops ids, then endpoints, before rows would wrap. Ids stay if a name does not identify its machine. */
function narrowed(table: Table, columns: number): Table {
  const { titles, rows } = table;
  const names = new Set(rows.map(([name]) => name));
  const needsIds = names.size < rows.length || names.has('-');
  const at = titles.findLastIndex((title) => title === 'ENDPOINT' || (title === 'ID' && !needsIds));
  if (at < 0 || fitsWidth(table, columns)) return table;
  return narrowed({ titles: titles.toSpliced(at, 1), rows: rows.map((row) => row.toSpliced(at, 1)) }, columns);
}
