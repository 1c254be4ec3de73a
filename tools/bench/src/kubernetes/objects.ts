/** The objects that the load writes. */

export interface Pod {
  readonly metadata: { readonly name: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName?: string; readonly containers: readonly [{ readonly image: string }] };
  readonly status: { readonly phase: string };
}

const CONTAINER = 'app';

export function readyNode(name: string): object {
  const capacity = { cpu: '32', memory: '256Gi', pods: '110' };
  return {
    metadata: { name, labels: { 'kubernetes.io/hostname': name } },
    status: { capacity, allocatable: capacity, conditions: [condition('Ready')] },
  };
}

export function nodeLease(name: string): object {
  // The API requires microseconds.
  const renewTime = new Date().toISOString().replace('Z', '000Z');
  return { metadata: { name }, spec: { holderIdentity: name, leaseDurationSeconds: 40, renewTime } };
}

export function service(name: string): object {
  return { metadata: { name }, spec: { selector: { app: name }, ports: [{ port: 80 }] } };
}

export function deployment(name: string, replicas: number, image: string): object {
  const labels = { app: name };
  const env = Array.from({ length: 10 }, (_, index) => ({ name: `SETTING_${index}`, value: `value-${index}` }));
  const containers = [{ name: CONTAINER, image, env, resources: { requests: { cpu: '100m', memory: '64Mi' } } }];
  const template = { metadata: { labels }, spec: { containers } };
  return { metadata: { name }, spec: { replicas, selector: { matchLabels: labels }, template } };
}

/** What a kubelet reports of a pod that has started. `number` chooses its address. */
export function runningStatus({ spec }: Pod, number: number): object {
  const startedAt = new Date().toISOString();
  const [{ image }] = spec.containers;
  return {
    phase: 'Running',
    podIP: `10.244.${number >> 8}.${number & 255}`,
    startTime: startedAt,
    conditions: ['Initialized', 'ContainersReady', 'Ready'].map(condition),
    containerStatuses: [{ name: CONTAINER, image, ready: true, state: { running: { startedAt } } }],
  };
}

function condition(type: string): object {
  return { type, status: 'True', lastTransitionTime: new Date().toISOString() };
}
