// What is known of one endpoint.
import { inBackground } from '../runtime/timers.js';
import type { Candidate, EndpointRole } from './balancer.js';
import type { Connection } from './connection.js';
import type { Endpoint } from './endpoint.js';

export class EndpointState implements Candidate {
  /** With the name that was given last; its URL never changes. */
  endpoint: Endpoint;
  /** Its position among the endpoints; -1 if it is no longer one of them. */
  index: number;
  role: EndpointRole = 'unknown';
  /** 0 if it is not known. */
  memberId = 0;
  /** The connection, open or being dialled. */
  connection: Connection | undefined = undefined;
  /** `connection` is open, has its token, and the role is known. */
  open = false;
  dialling = false;
  retryAtMs = 0;
  /** Connections lost or failed since the last one that worked. */
  failures = 0;
  lastError: Error | undefined = undefined;
  /** It does not vote and refused a linearizable read, so it is no reader. */
  refusesLinearizable = false;
  private timer: NodeJS.Timeout | undefined = undefined;

  constructor(endpoint: Endpoint, index: number) {
    this.endpoint = endpoint;
    this.index = index;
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
