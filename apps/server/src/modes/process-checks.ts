/** The checks of /readyz that belong to the process, and outlast its modes. */
import type { ProbeSource } from '@understudy/rpc-server';

export interface ProcessChecks {
  /** Under an orchestrator: see `RolloutGate`. */
  readonly rollout?: (() => Promise<string | null>) | undefined;
  /** In a StatefulSet: see `checkPod`. */
  readonly ownCluster?: (() => Promise<string | null>) | undefined;
}

export function withProcessChecks(probes: ProbeSource, { rollout, ownCluster }: ProcessChecks): ProbeSource {
  const added = { ...(ownCluster && { own_cluster: ownCluster }), ...(rollout && { rollout }) };
  if (Object.keys(added).length === 0) return probes;
  const readyChecks = () => ({ ...(probes.readyChecks ?? { ready: () => probes.notReady() }), ...added });
  return Object.create(probes, { readyChecks: { get: readyChecks } });
}
