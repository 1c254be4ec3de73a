/** The readiness of a process, in any mode: the checks of that mode, then its attachments, then the rollout gate. */
import { unconnectedVoters } from '@understudy/cluster/internal/machine';
import { firstReason, type ProcessDetectors } from '../status/readiness.js';
import type { Attachment, ClusterMode } from './attachment.js';
import type { Ports } from './ports.js';
import { RolloutGate } from './rollout-gate.js';

const NO_LEADER = 'there is no leader: more than half of the voters must run and reach each other';

interface ProcessView {
  readonly mode: ClusterMode | null;
  readonly isStopping: boolean;
  readonly isOrchestrated: boolean;
  readonly config: { readonly electionTimeoutMs: number };
}

export class ProcessReadiness {
  readonly gate: RolloutGate;
  /** For the /readyz of each mode. */
  readonly detectors: ProcessDetectors;
  readonly #process: ProcessView;
  readonly #ports: Ports;
  readonly #attachments: readonly Attachment[];

  constructor(view: ProcessView, ports: Ports, attachments: readonly Attachment[]) {
    this.#process = view;
    this.#ports = ports;
    this.#attachments = attachments;
    this.gate = new RolloutGate({
      electionTimeoutMs: view.config.electionTimeoutMs,
      whyNotServing: () => this.whyNotServing(),
      cluster: () => ports.client.cluster,
      memberId: () => view.mode?.memberId ?? 0,
      registration: () => (view.mode?.kind === 'standby' ? view.mode.loop.registration : null),
      unconnectedIds: () => (view.mode?.kind === 'peer' ? unconnectedVoters(view.mode.member) : []),
      dial: () => ports.peer.dial,
    });
    const unconfirmed = attachments.map((each) => () => each.whyUnconfirmed());
    this.detectors = {
      ...(unconfirmed.length > 0 && { 'cluster-unconfirmed': () => firstReason(unconfirmed) }),
      ...(view.isOrchestrated && { rollout: () => this.gate.whyClosed() }),
    };
  }

  /** The first check of /readyz that fails. It includes the rollout gate even without an orchestrator. Never rejects. */
  whyNotReady(): Promise<string | null> {
    return firstReason([
      ...this.#attachments.map((each) => () => each.rootCause?.() ?? null),
      () => this.#askMode(({ probes }) => firstReason(Object.values(probes.readyChecks ?? {}))),
      () => this.gate.whyClosed(),
    ]);
  }

  /** Null if the present mode serves clients, whatever the other machines do. Never rejects. */
  whyNotServing(): Promise<string | null> {
    return this.#askMode((mode) => (mode.kind === 'peer' ? mode.whyNotServing() : mode.probes.notReady()));
  }

  async #askMode(ask: (mode: ClusterMode) => Promise<string | null>): Promise<string | null> {
    const { mode, isStopping } = this.#process;
    if (isStopping) return 'stopping';
    if (mode === null) return this.#ports.client.waitsFor;
    const reason = await ask(mode);
    return reason !== null && mode.kind === 'peer' && mode.member.node.leader === 0 ? NO_LEADER : reason;
  }
}
