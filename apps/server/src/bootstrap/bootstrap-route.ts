/**
 * Connects a folder's first start to the ports. It answers `ctl bootstrap` in every mode; a caller without the key of the
 * folder's CA learns nothing.
 */
import { randomBytes, timingSafeEqual } from 'node:crypto';
import {
  BOOTSTRAP_INTENTS,
  BOOTSTRAP_PATH,
  type BootstrapAnswer,
  type BootstrapIntent,
  type BootstrapRequest,
  bootstrapProof,
} from '@understudy/data-dir/internal/cluster-dir';
import type { HttpRoute } from '@understudy/rpc-server';
import { readKeyPair } from '@understudy/text-files';
import type { ClusterDirConfig } from '../config/cluster-dir-options.js';
import type { Config } from '../config/config.js';
import type { Environment } from '../environment.js';
import type { MembersListener } from '../peers/peer-routes.js';
import { FirstStart } from './first-start.js';
import { callerIn } from './list-calls.js';
import { findBackups } from './sources/find-backups.js';

interface MachineState {
  /** See `PeerEndpoint.clusterId`. */
  readonly clusterId: () => string | null | undefined;
  /** Null if the machine serves clients. */
  readonly whyNotServing: () => Promise<string | null>;
}

interface RouteDeps extends MachineState {
  readonly firstStart: FirstStart;
}

interface FirstStartParts {
  readonly firstStart: FirstStart;
  /** For the client port. */
  readonly routes: Readonly<Record<string, HttpRoute>>;
  /** For the peer port, which admits only callers with the folder's CA. */
  readonly onMembersRequest: MembersListener;
}

/** Undefined without a cluster folder, and in a drill. */
export function openFirstStart(
  environment: Environment,
  config: Config,
  machine: MachineState,
): FirstStartParts | undefined {
  const { clusterDir } = config;
  if (clusterDir === undefined || config.drill) return undefined;
  const deps = { disk: environment.disk, findBackups: () => findBackups(environment, config) };
  const firstStart = new FirstStart(deps, { ...config, clusterDir });
  return {
    firstStart,
    routes: { [BOOTSTRAP_PATH]: bootstrapRoute({ ...machine, firstStart }, clusterDir) },
    onMembersRequest: (_url, headers) => {
      const caller = callerIn(headers);
      if (caller !== null) firstStart.hear(caller);
      return {};
    },
  };
}

function bootstrapRoute(deps: RouteDeps, folder: ClusterDirConfig): HttpRoute {
  const challenge = randomBytes(16).toString('hex');
  return async ({ method, body }) => {
    const request = method === 'POST' ? requestIn(body) : null;
    if (request === null) return { status: 400, body: 'this path is for "ctl bootstrap"\n' };
    // The files change without a restart when the CA is replaced.
    const { key } = readKeyPair(folder.caFile, folder.caKeyFile);
    const isProven = isSame(request.proof, bootstrapProof(key, challenge, request.intent));
    const answer: BootstrapAnswer = isProven ? await answerTo(request.intent, deps) : { state: 'unproven', challenge };
    return { headers: { 'content-type': 'application/json' }, body: JSON.stringify(answer) };
  };
}

async function answerTo(intent: BootstrapIntent, deps: RouteDeps): Promise<BootstrapAnswer> {
  const { firstStart } = deps;
  const waitsFor = await deps.whyNotServing();
  const clusterId = deps.clusterId();
  if (clusterId === undefined) return { state: 'starting', waitsFor: waitsFor ?? 'starting' };
  if (clusterId !== null) return { state: 'in-cluster', clusterId, waitsFor };
  if (intent !== 'look') firstStart.ask(intent);
  return { state: 'empty', waitsFor: waitsFor ?? 'starting', sign: firstStart.sign };
}

function requestIn(body: Uint8Array): BootstrapRequest | null {
  try {
    const { intent, proof } = JSON.parse(Buffer.from(body).toString());
    return BOOTSTRAP_INTENTS.includes(intent) && typeof proof === 'string' ? { intent, proof } : null;
  } catch {
    return null;
  }
}

function isSame(given: string, expected: string): boolean {
  const [one, other] = [Buffer.from(given), Buffer.from(expected)];
  return one.length === other.length && timingSafeEqual(one, other);
}
