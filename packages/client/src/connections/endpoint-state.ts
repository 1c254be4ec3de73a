// What is known of one endpoint.
import type { ResponseHeader } from '@understudy/protocol';
import { inBackground } from '../runtime/timers.js';
import type { Candidate, EndpointRole } from './balancer.js';
import type { Connection } from './connection.js';
import type { Endpoint } from './endpoint.js';

/** What an endpoint that does not vote may serve. The first two are ranges. */
export type ReadKind = 'serializable' | 'linearizable' | 'txn' | 'watch';

export type MemberIdentity = Pick<ResponseHeader, 'clusterId' | 'memberId'>;

export class EndpointState implements Candidate {
  /** With the name that was given last; its URL never changes. */
  endpoint: Endpoint;
  /** Its position among the endpoints; -1 if it is no longer one of them. */
  index: number;
  role: EndpointRole = 'unknown';
  /** 0 if it is not known. */
  memberId = 0;
  /** The user of the last login. */
  user = '';
  /** The token that `connection` sends. */
  token: string | undefined = undefined;
  /** The connection, open or being dialled. */
  connection: Connection | undefined = undefined;
  /** `connection` is open, has its token, and the role is known. */
  open = false;
  dialling = false;
  /** The last attempt to connect failed. */
  isUnreachable = false;
  retryAtMs = 0;
  /** Connections lost or failed since the last one that worked. */
  failures = 0;
  lastError: Error | undefined = undefined;
  /** What it has refused on this connection because it does not vote. */
  readonly refuses = new Set<ReadKind>();
  /** It failed as a reader, and others are preferred until it answers a probe. */
  isSuspended = false;
  /** The reader that a voter listed at this address; undefined for an endpoint that was not discovered that way. */
  discovered: MemberIdentity | undefined = undefined;
  private timer: NodeJS.Timeout | undefined = undefined;

  constructor(endpoint: Endpoint, index: number) {
    this.endpoint = endpoint;
    this.index = index;
  }

  /** See `Connection.hasRoom`. */
  get hasRoom(): boolean {
    return this.connection?.hasRoom === true;
  }

  /** Takes a new connection, which is not in use yet. */
  begin(connection: Connection): void {
    this.cancelTimer();
    this.connection = connection;
    this.dialling = true;
    this.refuses.clear();
    this.isSuspended = false;
  }

  /** Schedules a task, and cancels the one scheduled before: to dial again, or to ask for the role again. */
  after(delayMs: number, task: () => void): void {
    clearTimeout(this.timer);
    this.timer = inBackground(setTimeout(task, delayMs));
  }

  cancelTimer(): void {
    clearTimeout(this.timer);
  }
}
