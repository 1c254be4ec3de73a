/** A real Kubernetes control plane on each side, with TLS. Only the members of the store are measured. */
import { setTimeout as delay } from 'node:timers/promises';
import type { TestCluster } from '@understudy/testbed';
import type { Comparison } from '../comparison.js';
import { ControlPlane, PROGRAMS } from '../kubernetes/control-plane.js';
import { SimulatedNodes } from '../kubernetes/simulated-nodes.js';
import { Workload } from '../kubernetes/workload.js';
import { pidsOf } from '../measure.js';
import { runPrerequisite } from '../prerequisite.js';
import { print } from '../print.js';
import {
  addCpu,
  addPeakMemory,
  type Defer,
  SPAN_SECONDS,
  type Subject,
  type TogetherOptions,
  together,
} from './spans.js';

const NAME = 'control plane';
const NODES = 200;
const REPLICAS = 100;
/** As kubeadm sets them. */
const STORE_FLAGS = ['--snapshot-count=10000', '--watch-progress-notify-interval=5s'];

/** One span under load: an action on a group of deployments. */
type Step = readonly [action: keyof Workload, group: number];
const GROUP = ['a', 'b', 'c', 'd'];
const STEPS: readonly Step[] = [
  ...[1, 2, 3, 4, 5].map((group): Step => ['create', group]),
  ['rollOut', 1],
  ['delete', 5],
];

interface Kubernetes extends Subject {
  readonly cluster: TestCluster;
  readonly plane: ControlPlane;
  readonly nodes: SimulatedNodes;
  readonly workload: Workload;
}

export async function benchControlPlanes(
  comparison: Comparison,
  { sides, seconds, scale }: TogetherOptions,
): Promise<void> {
  for (const program of PROGRAMS) runPrerequisite(`${program} in PATH`, program, ['--version']);
  await together(
    sides.map((side) => ({ ...side, tls: true, flags: STORE_FLAGS })),
    (cluster, { name }, defer) => startKubernetes(name, cluster, scale, defer),
    async (subjects) => {
      await addCpu(comparison, subjects, {
        name: `${NAME} under load`,
        warmUps: 0,
        count: STEPS.length,
        load: takeStep,
      });
      await addCpu(comparison, subjects, {
        name: `${NAME} at rest`,
        warmUps: 0,
        count: Math.ceil(seconds / SPAN_SECONDS),
        load: () => delay(SPAN_SECONDS * scale * 1000),
      });
      addPeakMemory(comparison, subjects, NAME);
      for (const { name, cluster, plane, nodes } of subjects) {
        plane.check();
        comparison.addFailures(name, NAME, nodes.failures + (await refusedCalls(cluster)));
        // Controllers merge changes as timing allows, so this shows whether the sides did the same work.
        const { revision, term } = await cluster.status(await cluster.leader());
        print(`  ${name}: ${nodes.pods.length} pods, revision ${revision}, term ${term}`);
      }
    },
  );
}

async function startKubernetes(name: string, cluster: TestCluster, scale: number, defer: Defer): Promise<Kubernetes> {
  const plane = await ControlPlane.start(cluster, defer);
  const nodes = new SimulatedNodes(plane);
  defer(async () => nodes.stop());
  await nodes.start(Math.ceil(NODES * scale));
  const workload = new Workload(plane, nodes, Math.ceil(REPLICAS * scale));
  return { name, pids: pidsOf(cluster.members), cluster, plane, nodes, workload };
}

/** The API server retries a call that a member has refused for lack of memory, so only the members know of it. */
async function refusedCalls({ kind, members }: TestCluster): Promise<number> {
  if (kind === 'etcd') return 0;
  let refused = 0;
  for (const { clientUrl } of members) {
    const metrics = await (await fetch(`${clientUrl}/metrics`)).text();
    refused += Number(/^understudy_client_memory_refusals_total (\d+)$/m.exec(metrics)?.[1] ?? 0);
  }
  return refused;
}

async function takeStep({ workload }: Kubernetes, span: number): Promise<void> {
  const [action, group] = STEPS[span] as Step;
  await Promise.all(GROUP.map((letter) => workload[action](`app-${group}${letter}`)));
}
