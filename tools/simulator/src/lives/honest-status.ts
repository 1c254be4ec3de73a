/**
 * `cluster status` never promises a failure tolerance that the cluster does not have: no more than the voters that can
 * take a write, less the quorum. A fault counts only once the leader has had the time to notice it.
 */
import { type ClusterStatusResponse, LadderService } from '@understudy/protocol';
import type { Fleet } from '../machines/fleet.js';
import type { Machine } from '../machines/machine.js';
import type { Referee } from './referee.js';
import { ELECTION_TIMEOUT_MS } from './setup.js';

const ASK_EVERY_MS = 1_000;
/** Its last answers may arrive late. */
const NOTICE_SILENCE_MS = 6 * ELECTION_TIMEOUT_MS;
/** A slow disk is not a hung one. */
const NOTICE_DISK_MS = 12 * ELECTION_TIMEOUT_MS;
const CALL = { raw: null, timeoutMs: 2_000 };

export class HonestStatus {
  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
  ) {}

  /** Asks every member that takes itself for the leader, if there is a fault that it should know. */
  start(): void {
    const { clock, machines } = this.fleet;
    clock.after(ASK_EVERY_MS, () => this.start());
    for (const leader of machines) {
      if (leader.peer?.node.isLeader !== true) continue;
      const askedAtMs = clock.now;
      if (leader.peer.state.confState.voters.every((id) => this.faultOf(id, leader, askedAtMs) === null)) continue;
      leader
        .call(({ dispatcher }) => dispatcher.unary(LadderService.methods.clusterStatus, {}, CALL))
        .then(
          (status) => this.judge(status as ClusterStatusResponse, askedAtMs),
          // No answer is no promise.
          () => {},
        );
    }
  }

  private judge({ failureTolerance, leader: id, members }: ClusterStatusResponse, askedAtMs: number): void {
    const leader = this.fleet.member(id);
    if (leader === null) return;
    const voters = members.filter(({ role }) => role === 'voter');
    const faults = voters.flatMap((voter) => {
      const fault = this.faultOf(voter.id, leader, askedAtMs);
      return fault === null ? [] : `${voter.name} ${fault}`;
    });
    this.referee.count('statuses judged');
    const quorum = Math.floor(voters.length / 2) + 1;
    if (failureTolerance <= Math.max(0, voters.length - faults.length - quorum)) return;
    const text = `${leader.name} promises that ${failureTolerance} of ${voters.length} voters may fail`;
    this.referee.fail('honest-status', `${text}; ${faults.join(', ')}`);
  }

  /** A fault that the voter has now, and that the leader could notice by `askedAtMs`; null if there is none. */
  private faultOf(id: number, leader: Machine, askedAtMs: number): string | null {
    // A process notices nothing while it is paused.
    const lasts = (sinceMs: number | null | undefined, forMs = NOTICE_SILENCE_MS, awakeMs = 0): boolean =>
      sinceMs != null && askedAtMs - Math.max(sinceMs, leader.resumedAtMs, awakeMs) > forMs;
    if (!leader.serves) return null;
    if (lasts(this.referee.losses.wipedAtMs.get(id))) return 'has lost its disk';
    const machine = this.fleet.member(id);
    if (machine === null) return null;
    const { awaySinceMs, drive, name, peer, peerSinceMs, resumedAtMs } = machine;
    const { net } = this.fleet;
    // A node answers before its start has ended, which takes long on a slow disk.
    const hasNode = machine.starts && leader.isConnectedTo(id);
    if (!hasNode && lasts(awaySinceMs)) return 'does not run';
    if (lasts(net.silentSinceMs(name, leader.name)) || lasts(net.silentSinceMs(leader.name, name))) return 'is cut off';
    if (peer === null || !machine.serves) return null;
    if (peer.log.recovering !== null && lasts(peerSinceMs)) return 'has lost entries';
    const awakeMs = Math.max(peerSinceMs, resumedAtMs);
    if (lasts(drive.logWaitsSinceMs, NOTICE_DISK_MS, awakeMs)) return 'has a disk that hangs';
    return lasts(drive.fullSinceMs, NOTICE_DISK_MS, awakeMs) ? 'has a full disk' : null;
  }
}
