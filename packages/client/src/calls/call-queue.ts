// The calls that wait for a connection, or for capacity on one. They leave in the order in which they began to wait. Calls
// that may use the same endpoints share a lane, so a lane that is blocked costs one check and holds up no other.
import type { Call } from './call.js';

interface Cursor {
  readonly rest: Iterator<Call, undefined>;
  call: Call;
}

export class CallQueue {
  // no lane is empty, and each is in the order of its tickets
  private readonly lanes = new Map<string, Set<Call>>();
  private lastTicket = 0;

  get isEmpty(): boolean {
    return this.lanes.size === 0;
  }

  calls(): Call[] {
    return [...this.lanes.values()].flatMap((lane) => [...lane]);
  }

  add(call: Call): void {
    const { pinned, preferLeader, toReader } = call.spec;
    this.lastTicket += 1;
    call.ticket = this.lastTicket;
    call.lane = pinned ?? `${preferLeader} ${toReader} ${call.avoid?.index}`;
    this.lanes.set(call.lane, (this.lanes.get(call.lane) ?? new Set<Call>()).add(call));
  }

  delete(call: Call): void {
    if (call.lane === undefined) return;
    const lane = this.lanes.get(call.lane);
    lane?.delete(call);
    if (lane?.size === 0) this.lanes.delete(call.lane);
    call.lane = undefined;
  }

  /** Sends the calls of each lane, up to the first for which `find` has no target. */
  drain<Target>(find: (call: Call) => Target | undefined, send: (call: Call, target: Target) => void): void {
    let cursors = [...this.lanes.values()].map((lane): Cursor => {
      const rest = lane.values();
      return { rest, call: rest.next().value as Call };
    });
    while (cursors.length > 0) {
      const first = cursors.reduce((one, other) => (one.call.ticket < other.call.ticket ? one : other));
      const target = find(first.call);
      if (target !== undefined) {
        this.delete(first.call);
        send(first.call, target);
      }
      const next = target === undefined ? undefined : first.rest.next().value;
      if (next === undefined) cursors = cursors.filter((cursor) => cursor !== first);
      else first.call = next;
    }
  }
}
