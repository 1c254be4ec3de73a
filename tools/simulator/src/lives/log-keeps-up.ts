/**
 * A member writes the entries that it has taken, unless its disk keeps it waiting. One that has stopped doing so would
 * otherwise be restarted by a later fault, or replaced by the ladder, and no other check would see it.
 */
import type { Fleet } from '../machines/fleet.js';
import type { Machine, Peer } from '../machines/machine.js';
import { Violation } from '../violation.js';

const PATIENCE_MS = 2_000;

export class LogKeepsUp {
  readonly name = 'log-keeps-up';
  /** Since when a member has had entries to write, and a disk that is free. */
  private readonly idleSinceMs = new WeakMap<Peer, number>();

  constructor(private readonly fleet: Fleet) {}

  /** Called from time to time. */
  look(): void {
    const { clock, leader, machines } = this.fleet;
    const leadersLast = leader?.peer?.log.lastIndex() ?? 0;
    for (const machine of machines) {
      const { name, peer } = machine;
      if (peer === null) continue;
      const last = peer.log.lastIndex();
      if (last >= leadersLast || !this.isFree(machine) || last >= peer.node.status().lastIndex) {
        this.idleSinceMs.delete(peer);
        continue;
      }
      const sinceMs = this.idleSinceMs.get(peer) ?? clock.now;
      this.idleSinceMs.set(peer, sinceMs);
      if (clock.now - sinceMs < PATIENCE_MS) continue;
      throw new Violation(
        this.name,
        `${name} has taken entries after ${last}, and not written them for ${PATIENCE_MS} ms`,
      );
    }
  }

  private isFree({ drive, isEnding, peer, serves }: Machine): boolean {
    const isSlow = drive.slowness > 1 || drive.stalledUntilMs > this.fleet.clock.now;
    return serves && !isEnding && !isSlow && drive.logWaitsSinceMs === null && peer?.log.pendingInstall === null;
  }
}
