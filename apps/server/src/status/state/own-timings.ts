/** How fast this member's disk, links and event loop have been recently. */
import { quorumSize } from '@understudy/membership';
import type { MemberPerformance } from '@understudy/protocol';
import type { OpenMember } from '../../member/open/open-member.js';
import { RecentPeak } from '../../telemetry/recent.js';
import { Scraped } from '../../telemetry/scraped.js';

export class OwnTimings {
  readonly #scraped = new Scraped();
  readonly registry = this.#scraped.registry;
  readonly #opened: OpenMember;
  readonly #loopLag = new RecentPeak();

  constructor(opened: OpenMember) {
    this.#opened = opened;
    opened.node.on('tick', (lateMs) => this.#loopLag.observe(lateMs, performance.now()));
    this.#scraped.gauges(
      'understudy_disk_sync_seconds',
      'Longest sync of the log in the last 5 to 10 seconds, a running one included. No value if there was none.',
      [],
      () => {
        const { syncUs } = this.read();
        return syncUs === 0 ? [] : [[{}, syncUs / 1e6]];
      },
    );
  }

  read(): Omit<MemberPerformance, 'clients'> {
    const { disk, log } = this.#opened;
    return {
      syncUs: microseconds(disk.recentSyncMs(log.appendAgeMs())),
      roundTripUs: microseconds(this.#roundTripMs()),
      loopLagUs: microseconds(this.#loopLag.read(performance.now())),
    };
  }

  /** Among the connected members. */
  longestRoundTripMs(): number {
    return this.#roundTripsMs(this.#opened.state.members.list().map(({ id }) => id)).at(-1) ?? 0;
  }

  /** The round trip that this member's writes wait for. */
  #roundTripMs(): number | undefined {
    const { node, state } = this.#opened;
    const { voters } = state.confState;
    return node.isLeader
      ? this.#roundTripsMs(voters)[quorumSize(voters.length) - 1]
      : this.#roundTripsMs([node.leader])[0];
  }

  /** Those that are known, the shortest first. */
  #roundTripsMs(ids: readonly number[]): number[] {
    const { id: own, transport, peerTimings } = this.#opened;
    return ids
      .filter((id) => id === own || transport.peerDetails(id)?.connected)
      .flatMap((id) => (id === own ? 0 : (peerTimings.lastRoundTripMs.get(id) ?? [])))
      .sort((a, b) => a - b);
  }
}

/** 0 stands for unknown. */
function microseconds(ms: number | undefined): number {
  return ms === undefined ? 0 : Math.max(1, Math.round(1000 * ms));
}
