/** What /livez, /readyz, /health, gRPC health, /version and /metrics say of a member. */

import { type ProbeSource, toRpcError } from '@understudy/rpc-server';
import { clusterVersion } from '../member/api-version.js';
import { DETECTORS } from '../member/health/detectors.js';
import type { Member } from '../member/member.js';
import { refreshStateSizes } from '../member/state-sizes.js';
import { versionReport } from '../version.js';
import type { HealthSource } from './health-service.js';
import { quorumTimeoutMs } from './quorum-timeout.js';
import { type Detector, type ProcessDetectors, Readiness } from './readiness.js';

export interface MemberProbes {
  readonly probes: ProbeSource;
  /** From now on the member is not ready. */
  drain(): void;
  /** To be called after a fatal error: the process is not live any more. */
  failed(): void;
}

/** etcd's checks, and one of the disk. */
const CHECKS = ['data_corruption', 'disk_writable', 'serializable_read', 'linearizable_read', 'non_learner'] as const;

const MIN_READ_TIMEOUT_MS = 1000;

/** How a member passes its calls on to a voter. */
export interface Forwarding {
  /** A member that forwards needs no data. */
  readonly forwards?: () => boolean;
  /** If true, the member passes the check `linearizable_read`, whatever its own state has. */
  readonly isServedByVoter?: (() => Promise<boolean>) | undefined;
}

export function openProbes(
  member: Member,
  ofProcess: ProcessDetectors,
  { forwards, isServedByVoter }: Forwarding = {},
): MemberProbes & HealthSource {
  const { state, metrics } = member;
  let stopping = false;
  let live = true;
  const readiness = new Readiness(
    {
      ...detectorsOf(member),
      'no-data': () => (forwards?.() ? null : DETECTORS['no-data'](member)),
      stopping: () => (stopping ? 'stopping' : null),
    },
    ofProcess,
  );
  const ready = {
    ...readiness.namedChecks(CHECKS),
    linearizable_read: async () => ((await isServedByVoter?.()) ? null : readiness.check('linearizable_read')),
  };
  const probes: ProbeSource = {
    get version() {
      return versionReport(clusterVersion(state.members.list()));
    },
    live: () => live,
    notReady: (question) => readiness.health(question),
    get readyChecks() {
      return stopping ? readiness.namedChecks(['ready']) : ready;
    },
    separateChecks: { reader: () => readiness.probe('reader') },
    healthAsked: (good) => {
      if (good) metrics.counts.healthSuccesses += 1;
      else metrics.counts.healthFailures += 1;
    },
    checked: (probe, name, good) => metrics.probes.checked(probe, name, good),
    metrics: async () => {
      await refreshStateSizes(member);
      return { contentType: metrics.contentType, text: await metrics.text() };
    },
  };
  return {
    probes,
    whyNotServing: () => readiness.check('ready', ...CHECKS),
    whyUnhealthy: () => readiness.probe('grpc'),
    drain: () => {
      stopping = true;
    },
    failed: () => {
      live = false;
    },
  };
}

function detectorsOf(member: Member): Record<string, Detector> {
  const timeoutMs = quorumTimeoutMs(member, MIN_READ_TIMEOUT_MS);
  return {
    ...Object.fromEntries(Object.entries(DETECTORS).map(([code, detect]) => [code, () => detect(member)])),
    stale: () => whyFails(() => member.staleness.check()),
    // A real read, as etcd's /health makes one.
    'no-quorum': () => whyFails(() => member.readBarrier({ raw: null, timeoutMs }), 'QGET ERROR:'),
  };
}

async function whyFails(attempt: () => unknown, prefix = ''): Promise<string | null> {
  try {
    await attempt();
    return null;
  } catch (error) {
    return prefix + toRpcError(error).text;
  }
}
