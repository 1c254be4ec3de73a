// Small charts of the last ten minutes. The figures above a chart are the newest, or those under the pointer.
import './charts.css';
import { computed } from '@preact/signals';
import type { TargetedPointerEvent } from 'preact';
import { useState } from 'preact/hooks';
import { picture } from '../session/session.js';
import { duration, short, time } from '../ui/format.js';
import { type LoadPoint, loadPoints } from './load-points.js';

type Line = readonly [name: string, value: Exclude<keyof LoadPoint, 'timeMs'>];

const WIDTH = 300;
const HEIGHT = 60;
const MIN_SPAN_MS = 60_000;
const MAX_SPAN_MS = 600_000;
/** A longer time without a sample is drawn as a gap. */
const GAP_MS = 6000;

const series = computed(() => picture().series);

export function Charts() {
  const all = loadPoints(series.value);
  const endMs = all.at(-1)?.timeMs ?? 0;
  const points = all.filter(({ timeMs }) => timeMs >= endMs - MAX_SPAN_MS);
  return (
    <div class="charts">
      <Chart
        title="Throughput"
        unit="/s"
        points={points}
        lines={[
          ['writes', 'writesPerSecond'],
          ['reads', 'readsPerSecond'],
        ]}
      />
      <Chart
        title="Mean latency"
        unit=" ms"
        points={points}
        lines={[
          ['writes', 'writeMs'],
          ['reads', 'readMs'],
        ]}
      />
      <Chart title="Largest lag, in entries" unit="" points={points} lines={[['behind', 'lag']]} />
    </div>
  );
}

interface ChartProps {
  readonly title: string;
  readonly unit: string;
  readonly points: readonly LoadPoint[];
  readonly lines: readonly Line[];
}

function Chart({ title, unit, points, lines }: ChartProps) {
  const [pointed, setPointed] = useState<number>();
  const endMs = points.at(-1)?.timeMs ?? 0;
  const spanMs = Math.max(MIN_SPAN_MS, endMs - (points[0]?.timeMs ?? 0));
  const peak = Math.max(0, ...points.flatMap((point) => lines.map(([, value]) => point[value] ?? 0)));
  const x = ({ timeMs }: LoadPoint): number => WIDTH * (1 - (endMs - timeMs) / spanMs);
  const y = (value: number): number => HEIGHT - 1 - ((HEIGHT - 4) * value) / (peak || 1);
  const shown = pointed === undefined ? points.at(-1) : (points.find((point) => x(point) >= pointed) ?? points.at(-1));
  const text = (value: number | undefined): string => (value === undefined ? 'no' : short(value) + unit);
  const path = (value: Line[1]): string =>
    points
      .map((point, at) => {
        const before = points[at - 1];
        const isJoined = before?.[value] !== undefined && point.timeMs - before.timeMs <= GAP_MS;
        const height = point[value];
        // A line of no length is drawn as a dot.
        return height === undefined ? '' : `${isJoined ? 'L' : 'M'}${x(point).toFixed(1)} ${y(height).toFixed(1)}h0`;
      })
      .join('');
  const point = ({ clientX, currentTarget }: TargetedPointerEvent<SVGSVGElement>): void => {
    const { left, width } = currentTarget.getBoundingClientRect();
    setPointed((WIDTH * (clientX - left)) / width);
  };
  return (
    <section class="card chart" aria-label={title}>
      <h2>{title}</h2>
      <p class="legend">
        {lines.map(([name, value]) => (
          <span key={name}>
            <strong>{text(shown?.[value])}</strong> <span class="muted">{name}</span>{' '}
          </span>
        ))}
      </p>
      <svg
        viewBox={`0 0 ${WIDTH} ${HEIGHT}`}
        preserveAspectRatio="none"
        role="img"
        aria-label={`${title} in the last ${duration(spanMs)}: at most ${text(peak)}`}
        onPointerMove={point}
        onPointerLeave={() => setPointed(undefined)}
      >
        {lines.map(([name, value]) => (
          <path key={name} d={path(value)} />
        ))}
        {pointed !== undefined && shown && <line x1={x(shown)} x2={x(shown)} y2={HEIGHT} />}
      </svg>
      <p class="axis muted">
        <span>{pointed !== undefined && shown ? time(shown.timeMs) : `last ${duration(spanMs)}`}</span>
        <span>peak {text(peak)}</span>
      </p>
    </section>
  );
}
