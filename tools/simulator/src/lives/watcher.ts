/** A client that watches all keys. It sometimes reads slowly, and continues at another member if its stream ends. */
import type { WatchBatch } from '@understudy/mvcc';
import { WatchCreateRequest, type WatchResponse, WatchService } from '@understudy/protocol';
import type { WatchedRange } from '../checks/watch-order.js';
import type { Fleet } from '../machines/fleet.js';
import type { Peer } from '../machines/machine.js';
import type { Random } from '../random.js';
import { bytesOf } from '../state/requests.js';
import type { Referee } from './referee.js';

const LOOK_MS = 500;
/** The share of answers after which the connection is full, and for how long at most. */
const FULL = 0.05;
const FULL_MS = 2_000;

interface Connection {
  readonly peer: Peer;
}

export class Watcher {
  private readonly range: WatchedRange;
  private connection: Connection | null = null;

  constructor(
    private readonly fleet: Fleet,
    private readonly referee: Referee,
    private readonly random: Random,
    number: number,
  ) {
    this.range = { number, from: 'k', to: 'l', next: referee.history.reference.revision + 1 };
  }

  /** It has received every change. */
  get upToDate(): boolean {
    return this.referee.watchOrder.missing(this.range) === null;
  }

  start(): void {
    this.fleet.clock.after(LOOK_MS, () => this.start());
    const { leader, machines } = this.fleet;
    const members = machines.filter(({ memberId }) => leader?.peer?.state.members.get(memberId) !== undefined);
    if (members.length === 0 || members.some(({ peer }) => peer === this.connection?.peer)) return;
    const machine = this.random.pick(members);
    if (machine.peer === null) return;
    const connection = { peer: machine.peer };
    this.connection = connection;
    machine.call(async () => this.open(connection)).catch(() => this.ended(connection));
  }

  private open(connection: Connection): void {
    const send = (response: object): boolean => {
      if (this.connection !== connection) return false;
      this.receive(connection, response as WatchResponse);
      if (!this.random.chance(FULL)) return true;
      void this.fleet.pause(this.random.between(1, FULL_MS)).then(() => stream.onDrain());
      return false;
    };
    const sink = { send, end: () => this.ended(connection) };
    const stream = connection.peer.dispatcher.stream(WatchService.methods.watch, sink, {
      raw: null,
      timeoutMs: undefined,
    });
    const { from, next, to } = this.range;
    const createRequest = WatchCreateRequest.create({ key: bytesOf(from), rangeEnd: bytesOf(to), startRevision: next });
    stream.onMessage({ createRequest });
  }

  private receive(connection: Connection, response: WatchResponse): void {
    const { checks, watchOrder } = this.referee;
    const { canceled, compactRevision } = response;
    const { id } = connection.peer;
    const events = response.events as WatchBatch['events'];
    const revision = events.at(-1)?.kv.modRevision;
    if (revision !== undefined) checks.guard(() => watchOrder.onEvents(this.range, id, { events, revision }));
    if (compactRevision > 0) checks.guard(() => watchOrder.onCompacted(this.range, id, compactRevision));
    if (canceled) this.ended(connection);
  }

  private ended(connection: Connection): void {
    if (this.connection === connection) this.connection = null;
  }
}
