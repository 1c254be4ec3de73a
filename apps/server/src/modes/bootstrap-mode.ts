/** The process while `decide` says to wait. Its client port tells probes and clients what it waits for. */

import { type BootstrapMode, waitToBootstrap } from '@understudy/cluster/internal';
import { decide } from '../bootstrap/decide.js';
import { withNonce } from '../bootstrap/decide-start.js';
import { createProbe } from '../bootstrap/probe.js';
import { ownListDigest } from '../bootstrap/same-list.js';
import type { Config } from '../config/config.js';
import type { StatefulSet } from '../kubernetes/stateful-set.js';
import { localMachine, type MachineDeps } from './local-machine.js';

/** The pause between two probes. That of a pod is longer, since it may also ask Kubernetes' API. */
const INTERVAL_MS = 200;
const POD_INTERVAL_MS = 1000;

export interface BootstrapModeDeps extends MachineDeps {
  /** Null unless this is a pod. */
  readonly statefulSet: StatefulSet | null;
}

/** Throws if the disk cannot be used. */
export function openBootstrapMode(deps: BootstrapModeDeps, config: Config): Promise<BootstrapMode> {
  const { peerPort, clientPort, statefulSet } = deps;
  return waitToBootstrap(localMachine(deps, config), {
    newDecider: (disk) => {
      const options = withNonce(config);
      const probe = createProbe({ dial: peerPort.dial, statefulSet }, disk, options);
      return async () => decide(disk, await probe(), options);
    },
    view: ownListDigest(config),
    intervalMs: statefulSet === null ? INTERVAL_MS : POD_INTERVAL_MS,
    onWait: (reason) => clientPort.explainWait(reason),
    onEnd: () => clientPort.release(),
  });
}
