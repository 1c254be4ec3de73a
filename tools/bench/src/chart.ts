/** The ratios as a chart for docs/reference/benchmarks.md: an SVG whose colours can be read on light and on dark pages. */
import type { Line } from './comparison.js';

const WIDTH = 860;
const ROW = 20;
const TOP = 40;
const NAMES = 400;
/** Bars end here, however long they would be. */
const MOST = 4;
const SCALE = (WIDTH - NAMES - 60) / MOST;
const GOOD = '#2da44e';
const BAD = '#d4824a';
const TEXT = '#808890';

export function chartOf(lines: readonly Line[]): string {
  const rows = lines.flatMap((line) => (line.ratio === null ? [] : [{ ...line, ratio: line.ratio.overall }]));
  const height = TOP + rows.length * ROW + 10;
  const etcd = NAMES + SCALE;
  const bars = rows.map(({ name, better, ratio }, index) => {
    const y = TOP + index * ROW;
    const length = Math.max(1, Math.min(ratio, MOST) * SCALE);
    const good = better === 'more' ? ratio >= 1 : ratio <= 1;
    return [
      text(NAMES - 8, y + 14, 'end', `${name} (${better} is better)`),
      `<rect x="${NAMES}" y="${y + 3}" width="${length.toFixed(1)}" height="${ROW - 6}" rx="2" fill="${good ? GOOD : BAD}"/>`,
      text(NAMES + length + 6, y + 14, 'start', ratio.toFixed(2)),
    ].join('\n');
  });
  return `${[
    `<svg xmlns="http://www.w3.org/2000/svg" width="${WIDTH}" height="${height}" viewBox="0 0 ${WIDTH} ${height}" font-family="sans-serif" font-size="11" role="img">`,
    '<title>Understudy’s figures as multiples of etcd’s</title>',
    text(etcd, TOP - 18, 'middle', 'etcd = 1'),
    ...bars,
    `<line x1="${etcd}" x2="${etcd}" y1="${TOP - 12}" y2="${height - 8}" stroke="${TEXT}" stroke-dasharray="3 3"/>`,
    '</svg>',
  ].join('\n')}\n`;
}

function text(x: number, y: number, anchor: 'start' | 'middle' | 'end', content: string): string {
  const escaped = content.replaceAll('&', '&amp;').replaceAll('<', '&lt;');
  return `<text x="${x.toFixed(1)}" y="${y}" text-anchor="${anchor}" fill="${TEXT}">${escaped}</text>`;
}
