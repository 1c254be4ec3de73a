/** A replica as a standby. */

import { connectAsStandby } from '../channel/standby-channel.js';
import type { Mode } from '../modes/mode.js';
import { openStandby } from '../modes/standby.js';
import { standbyMemory } from '../peers/cluster-memory.js';
import type { ClusterReport } from '../records/member-view.js';
import type { StandbyLoop } from '../standby/standby-loop.js';
import type { ReplicaState } from '../state/contracts.js';
import type { ReplicaMachine } from './member-mode.js';
import type { ReplicaStatus } from './replica.js';

export interface ReplicaStandby extends Mode {
  readonly kind: 'standby';
  readonly loop: StandbyLoop;
  status(): ReplicaStatus;
}

export async function openReplicaStandby(
  machine: ReplicaMachine<ReplicaState>,
  cluster: ClusterReport | null,
  onLeaderChange: () => void,
): Promise<ReplicaStandby> {
  const { url, peers, name, zone, secret, dial } = machine.config;
  const description = {
    name,
    zone,
    peerUrls: [url],
    clientUrls: [],
    standbyOnly: false,
    join: machine.options.namedUrls,
  };
  const { loop, run } = await openStandby(
    machine,
    { description, onLeaderChange, connect: connectAsStandby(secret, dial) },
    cluster,
  );
  machine.endpoint.standBy(() => standbyMemory(loop.cluster));
  const waitsFor = (): string => {
    const reason = loop.waitsFor ?? 'this standby is not registered with a leader';
    return loop.cluster !== null || peers.includes(url)
      ? reason
      : `${reason}. This machine bootstraps no cluster, since its url is not in peers`;
  };
  return {
    kind: 'standby',
    memberId: 0,
    loop,
    joined: loop.joined,
    ended: run(),
    stop: () => loop.stop(),
    status: () => ({ role: 'standby', isLeader: false, waitsFor: loop.registered ? null : waitsFor(), logEnd: null }),
  };
}
