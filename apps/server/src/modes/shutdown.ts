/** How a server shuts down: it waits for load balancers, then leaves its cluster or waits for the quorum if it must. */
import { setTimeout } from 'node:timers/promises';
import type { ReplicaSet } from '@understudy/cluster/internal';
import type { Config } from '../config/config.js';
import type { Logger } from '../telemetry/logger.js';
import { type LeaveResult, OwnDeparture, type OwnDepartureDeps } from './own-departure.js';

interface Stoppable {
  readonly config: Config;
  readonly replicaSet: ReplicaSet | undefined;
  readonly isSetStopping: boolean;
  readonly membership: ReturnType<OwnDepartureDeps['mode']>;
  readonly isOrchestrated: boolean;
  readonly isStopping: boolean;
  readonly ended: Promise<unknown>;
  whyAwaitSuccessor(): Promise<string | null>;
  beforeStop(): Promise<void>;
  stop(): Promise<void>;
}

export class Shutdown {
  readonly #server: Stoppable;
  readonly #departure: OwnDeparture;
  #handOverFailure: string | undefined;

  constructor(server: Stoppable, logger: Logger) {
    this.#server = server;
    this.#departure = new OwnDeparture({
      logger,
      config: () => server.config,
      replicaSet: () => server.replicaSet,
      mode: () => server.membership,
      isSetStopping: () => server.isSetStopping,
      whyAwaitSuccessor: () => server.whyAwaitSuccessor(),
    });
  }

  /** See `ServerEnd`. It is set before the server stops. */
  get handOverFailure(): string | undefined {
    return this.#handOverFailure;
  }

  get isLeaving(): boolean {
    return this.#departure.isRunning;
  }

  /** Stops the server only if it has left. */
  async leave(timeoutMs: number | undefined): Promise<LeaveResult> {
    const result = await this.#departure.leave(timeoutMs);
    if (result.left) await this.#server.stop();
    return result;
  }

  async stop(): Promise<void> {
    const server = this.#server;
    const { stopDelayMs } = server.config;
    if (stopDelayMs > 0) await Promise.race([server.ended, setTimeout(stopDelayMs, undefined, { ref: false })]);
    if (server.isOrchestrated && !server.isStopping) {
      const timeoutMs = await this.#departure.timeToLeave();
      if (timeoutMs === null) await server.beforeStop();
      else this.#handOverFailure = await this.#departure.leaveBeforeStop(timeoutMs);
    }
    await server.stop();
  }
}
