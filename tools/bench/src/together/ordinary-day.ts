/** Kubernetes' writes with watches and compactions, and as many gets, at a rate far below saturation. */
import type { TestCluster } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import { type Endpoint, leaderFirst, pidsOf, runShape } from '../measure.js';
import { FILL, type Shape } from '../pairs.js';
import { OBJECTS } from '../shapes.js';
import {
  addCpu,
  addPeakMemory,
  type Defer,
  SPAN_SECONDS,
  type Subject,
  type TogetherOptions,
  together,
} from './spans.js';

const WARM_UP_SPANS = 3;

export interface DayOptions extends TogetherOptions {
  /** Writes a second, for each side. */
  readonly rate: number;
}

/** The processes that the clients use. */
type Entrance = Pick<Subject, 'pids'> & { readonly endpoints: readonly Endpoint[] };

export function benchOrdinaryDay(comparison: Comparison, options: DayOptions): Promise<void> {
  return measureDay(comparison, 'ordinary day', options, async (cluster) => ({
    endpoints: await leaderFirst(cluster),
    pids: pidsOf(cluster.members),
  }));
}

/** Fills each cluster, and then loads and measures the processes that `enter` returns. */
export async function measureDay(
  comparison: Comparison,
  title: string,
  { sides, rate, seconds, scale }: DayOptions,
  enter: (cluster: TestCluster, defer: Defer) => Promise<Entrance>,
): Promise<void> {
  const name = `${title}, ${rate} writes a second`;
  const keys = Math.ceil(OBJECTS.keys * scale);
  const span = SPAN_SECONDS * scale;
  const day: Shape = { ...OBJECTS, op: 'day', keys, perSecond: rate, seconds: span, compactSeconds: span };
  await together(
    sides,
    async (cluster, side, defer) => {
      await send(cluster, cluster.members, { ...FILL, requests: keys, valueBytes: OBJECTS.valueBytes });
      return { name: side.name, cluster, ...(await enter(cluster, defer)) };
    },
    async (subjects) => {
      await addCpu(comparison, subjects, {
        name,
        warmUps: WARM_UP_SPANS,
        count: Math.ceil(seconds / SPAN_SECONDS),
        load: ({ cluster, endpoints }) => send(cluster, endpoints, day),
      });
      addPeakMemory(comparison, subjects, name);
    },
  );
}

/** Throws if a request fails, since the sides would not have done the same work. */
async function send(cluster: TestCluster, endpoints: readonly Endpoint[], shape: Shape): Promise<void> {
  const { failures } = await runShape(endpoints, { ...shape, client: 'go', caFile: cluster.ca?.caFile });
  if (failures > 0) throw new Error(`${failures} requests to ${cluster.kind} failed; the machine may be saturated`);
}
