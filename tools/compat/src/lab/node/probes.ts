/** The HTTP probes of one run of a container, with the kubelet's rules. */
import { get } from 'node:http';
import { text } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerSpec, Probe } from '../kube-objects.js';

export interface ProbeListener {
  /** Called at each change. `answer` is that of the last probe. */
  ready(isReady: boolean, answer: string): void;
  /** The startup probe or the liveness probe has failed too often. */
  dead(answer: string): void;
}

interface Verdict {
  readonly passed: boolean;
  readonly answer: string;
}

/** Resolves when `signal` is aborted, or the container is dead. */
export async function probe(
  container: ContainerSpec,
  address: string,
  listener: ProbeListener,
  signal: AbortSignal,
): Promise<void> {
  const { startupProbe, livenessProbe, readinessProbe } = container;
  const verdicts = (probe: Probe | undefined) => verdictsOf(probe, container, address, signal);
  for await (const { passed, answer } of verdicts(startupProbe)) {
    if (!passed) return listener.dead(answer);
    break;
  }
  const liveness = async (): Promise<void> => {
    for await (const { passed, answer } of verdicts(livenessProbe)) if (!passed) return listener.dead(answer);
  };
  const readiness = async (): Promise<void> => {
    let last: Verdict | null = null;
    for await (const verdict of verdicts(readinessProbe)) {
      if (verdict.passed !== last?.passed || verdict.answer !== last.answer)
        listener.ready(verdict.passed, verdict.answer);
      last = verdict;
    }
  };
  await Promise.all([liveness(), readiness()]);
}

/** Yields each success, and each failure from the threshold on. A probe that is not defined passes once. */
async function* verdictsOf(
  probe: Probe | undefined,
  { ports = [] }: ContainerSpec,
  address: string,
  signal: AbortSignal,
): AsyncGenerator<Verdict> {
  if (probe === undefined) return yield { passed: true, answer: '' };
  const { httpGet, periodSeconds, timeoutSeconds, failureThreshold } = probe;
  const port = ports.find(({ name }) => name === httpGet.port)?.containerPort ?? httpGet.port;
  for (let failures = 0; !signal.aborted; await sleep(periodSeconds * 1000)) {
    const verdict = await ask(`http://${address}:${port}${httpGet.path}`, timeoutSeconds * 1000);
    failures = verdict.passed ? 0 : failures + 1;
    if (!signal.aborted && (verdict.passed || failures >= failureThreshold)) yield verdict;
  }
}

/** On a new connection each time. */
function ask(url: string, timeoutMs: number): Promise<Verdict> {
  return new Promise((resolve) => {
    const fail = ({ message }: Error): void => resolve({ passed: false, answer: message });
    get(url, { agent: false, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      const passed = (response.statusCode ?? 0) < 400;
      text(response).then((body) => resolve({ passed, answer: body.trim().replaceAll('\n', '; ') }), fail);
    }).on('error', fail);
  });
}
