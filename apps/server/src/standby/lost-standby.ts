/** A standby that finds no leader calls the machines of its folder. If those are empty, it may be the last sign of the cluster. */
import type { StandbyLoop } from '@understudy/cluster/internal/machine';
import { CALL_INTERVAL_MS, ListCalls } from '../bootstrap/list-calls.js';
import type { Config } from '../config/config.js';
import type { PeerPort } from '../peers/peer-port.js';

/** An election passes without calls. */
const PATIENT_INTERVALS = 1;

export function callWhileLost(
  loop: Pick<StandbyLoop, 'cluster' | 'registered'>,
  port: Pick<PeerPort, 'dial'>,
  { name, join, advertisePeerUrls }: Config,
  ended: Promise<unknown>,
): void {
  const calls = new ListCalls();
  const others = join.filter((url) => !advertisePeerUrls.includes(url));
  let lostIntervals = 0;
  const timer = setInterval(() => {
    const { cluster, registered } = loop;
    lostIntervals = registered ? 0 : lostIntervals + 1;
    if (cluster === null || lostIntervals <= PATIENT_INTERVALS) return calls.stop();
    const caller = { name, peerUrl: advertisePeerUrls[0] ?? '', clusterId: cluster.clusterId, isStandby: true };
    for (const url of others) void calls.call(url, caller, port.dial);
  }, CALL_INTERVAL_MS);
  void ended.then(() => {
    clearInterval(timer);
    calls.stop();
  });
}
