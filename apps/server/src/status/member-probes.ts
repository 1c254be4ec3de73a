/** What /livez, /readyz, /health, /version and /metrics say of a member. */

import { diskFault } from '@understudy/cluster/internal';
import type { ProbeSource } from '@understudy/rpc-server';
import { clusterVersion } from '../member/cluster-version.js';
import type { Member } from '../member/member.js';
import { versionReport } from '../version.js';
import { notReady, readyChecks, whyNoReader } from './readiness.js';

export interface MemberProbes {
  readonly probes: ProbeSource;
  /** From now on the member is not ready. */
  drain(): void;
  /** To be called after a fatal error: the process is not live any more. */
  failed(): void;
}

/** What /readyz asks of a member that stops. */
const STOPPING = { ready: async () => 'stopping' };

export function openProbes(member: Member, isServedByVoter?: () => Promise<boolean>): MemberProbes {
  const { node, state, metrics } = member;
  const ready = readyChecks(member, isServedByVoter);
  let stopping = false;
  let live = true;
  const probes: ProbeSource = {
    get version() {
      return versionReport(clusterVersion(state.members.list()));
    },
    live: () => live,
    notReady: async (question) => (stopping ? 'stopping' : notReady(member, question)),
    get readyChecks() {
      return stopping ? STOPPING : ready;
    },
    separateChecks: { reader: async () => (stopping ? 'stopping' : whyNoReader(member)) },
    healthAsked: (good) => {
      if (good) metrics.counts.healthSuccesses += 1;
      else metrics.counts.healthFailures += 1;
    },
    checked: (probe, name, good) => metrics.probes.checked(probe, name, good),
    metrics: async () => {
      if (diskFault(node) !== 'disk-stalled') await state.diskUsage.look();
      return { contentType: metrics.contentType, text: await metrics.text() };
    },
  };
  return {
    probes,
    drain: () => {
      stopping = true;
    },
    failed: () => {
      live = false;
    },
  };
}
