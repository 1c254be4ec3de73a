/** Builds what the lab needs while there is a network, and runs it in namespaces that have none. Needs root. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, rm } from 'node:fs/promises';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder, LAST_RELEASE, lacks, lacksReleases, releasedServer } from '@understudy/testbed';
import { buildImage } from '../container-image.js';
import { ROOT } from '../deploy-files.js';
import { lacksRoot } from '../lacks-root.js';
import { run } from '../run.js';
import { scenarioOf } from './catalogue.js';
import type { LabParts, Released } from './lab.js';
import type { Outcome } from './outcome.js';
import { CHART } from './release.js';

export interface LabOrder extends LabParts {
  /** Their names. */
  readonly scenarios: readonly string[];
  /** How many of them run side by side. */
  readonly atOnce: number;
  /** After them, a shell reads commands from standard input. */
  readonly shell?: boolean;
}

/** A wait for the CPU would count as a pause of the cluster, and a pod that starts keeps one core busy. */
const CORES_PER_SCENARIO = 2;
export const AT_ONCE = Math.max(1, Math.min(4, Math.floor(availableParallelism() / CORES_PER_SCENARIO)));

export function lacksLab(): boolean {
  const kubernetes = ['kube-apiserver', 'kube-controller-manager', 'kube-proxy', 'kubectl', 'helm', 'coredns'] as const;
  return (
    lacks(...kubernetes, 'etcd', 'buildah', 'go', 'ip', 'jq', 'nft', 'openssl', 'unshare') ||
    lacksReleases() ||
    lacksRoot('the chart in the lab')
  );
}

export async function buildParts(directory: string, scenarios: readonly string[]): Promise<LabParts> {
  const writer = join(cacheFolder('clients'), 'writer');
  await run(['go', 'build', '-o', writer, './writer'], join(ROOT, 'tools/compat/clients/go'));
  await mkdir(join(directory, 'image'));
  const image = await buildImage(join(directory, 'image'));
  const usesReleased = scenarios.some((name) => scenarioOf(name).usesReleased);
  return { directory, writer, image, released: usesReleased ? await buildReleased(join(directory, 'released')) : null };
}

async function buildReleased(directory: string): Promise<Released> {
  const checkout = join(await releasedServer(LAST_RELEASE), '../../../..');
  await mkdir(directory);
  return { chart: join(checkout, CHART), image: await buildImage(directory, checkout) };
}

/** Resolves when the lab and all of its processes have ended. */
export async function runLab(
  order: LabOrder,
  onOutcome: (outcome: Outcome) => void,
  signal?: AbortSignal,
): Promise<void> {
  const namespaces = ['--net', '--mount', '--pid', '--mount-proc', '--kill-child'];
  const node = [process.execPath, `--import=tsx`, '--conditions=@understudy/source'];
  const program = fileURLToPath(new URL('inside.ts', import.meta.url));
  const child = spawn('unshare', [...namespaces, ...node, program, JSON.stringify(order)], {
    // Neither a proxy nor a kubeconfig of the caller gets in.
    env: { PATH: process.env['PATH'], TERM: process.env['TERM'] },
    stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
    cwd: ROOT,
    killSignal: 'SIGKILL',
    signal,
  });
  child.on('message', (outcome) => onOutcome(outcome as Outcome));
  const [code] = await once(child, 'close');
  if (code !== 0) throw new Error(`the lab exited with code ${code}; its logs are in ${order.directory}`);
}

/** Keeps the logs if a scenario has failed. */
export async function cleanUp(directory: string, hasFailed: boolean): Promise<void> {
  const folders = hasFailed ? ['image', 'released', 'etcd'].map((name) => join(directory, name)) : [directory];
  for (const folder of folders) await rm(folder, { recursive: true, force: true });
}
