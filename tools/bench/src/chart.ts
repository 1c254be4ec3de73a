/** The ratios as a chart for docs/reference/benchmarks.md: an SVG whose colours can be read on light and on dark pages. */
import type { Line } from './comparison.js';

/** The label of each line that is shown. */
export const SHOWN: Readonly<Record<string, string>> = {
  'pause of writes, leader silent': 'failover from an unreachable leader',
  'get of 3 kB: a second': 'gets of 3 kB',
  'page of 500 values of 3 kB: a second': 'lists',
  'put, 1,000 clients: a second': 'small puts, 1,000 clients',
  'compare and put of 3 kB, watched: a second': 'Kubernetes’ writes',
  'put, 1 client: a second': 'small puts, 1 client',
  'restart after a kill: a follower': 'restart after a kill',
  'control plane at rest: CPU': 'CPU under a resting control plane',
  'ordinary day, 100 writes a second: peak memory': 'memory under a light load',
  'idle: memory': 'memory when idle',
};
const WIDTH = 720;
const ROW = 24;
const TOP = 40;
const NAMES = 240;
/** Bars end here, however long they would be. */
const MOST = 3;
const SCALE = (WIDTH - NAMES - 60) / MOST;
const GOOD = '#2da44e';
const BAD = '#d4824a';
const TEXT = '#808890';

/** The ratios of times, CPU and memory are inverted, so that a longer bar is always better. */
export function chartOf(lines: readonly Line[]): string {
  const rows = lines
    .flatMap(({ name, better, ratio }) => {
      const label = SHOWN[name];
      return label && ratio ? { label, gain: better === 'more' ? ratio.overall : 1 / ratio.overall } : [];
    })
    .sort((one, other) => other.gain - one.gain);
  const height = TOP + rows.length * ROW + 10;
  const etcd = NAMES + SCALE;
  const bars = rows.map(({ label, gain }, index) => {
    const y = TOP + index * ROW;
    const length = Math.min(gain, MOST) * SCALE;
    return [
      text(NAMES - 8, y + 16, 'end', label),
      `<rect x="${NAMES}" y="${y + 3}" width="${length.toFixed(1)}" height="${ROW - 6}" rx="2" fill="${gain >= 1 ? GOOD : BAD}"/>`,
      text(NAMES + Math.max(length, SCALE) + 6, y + 16, 'start', gain.toFixed(2)),
    ].join('\n');
  });
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="13" role="img">`,
    '<title>Understudy beside etcd; a longer bar is better</title>',
    text(etcd, TOP - 18, 'middle', 'etcd = 1; longer is better'),
    ...bars,
    `<line x1="${etcd}" x2="${etcd}" y1="${TOP - 12}" y2="${height - 8}" stroke="${TEXT}" stroke-dasharray="3 3"/>`,
    '</svg>',
  ].join('\n')}\n`;
}

function text(x: number, y: number, anchor: 'start' | 'middle' | 'end', content: string): string {
  const escaped = content.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return `<text x="${x.toFixed(1)}" y="${y}" text-anchor="${anchor}" fill="${TEXT}">${escaped}</text>`;
}
