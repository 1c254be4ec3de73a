/** Logs failed logins, and administrators' commands that another caller has tried. Anybody can cause these lines. */
import type { Call } from '@understudy/rpc-server';
import { RefusalLog } from '@understudy/rpc-server/internal';
import type { Logger } from '../telemetry/logger.js';

const MAX_NAME_CHARACTERS = 128;

export class DenialLog {
  readonly #log: RefusalLog;
  readonly #message: string;

  constructor(logger: Logger, message: string) {
    this.#log = new RefusalLog(logger);
    this.#message = message;
  }

  log({ client = '' }: Call, user: string, reason: string): void {
    const address = client.replace(/:\d+$/, '');
    this.#log.log({ client: address, user: user.slice(0, MAX_NAME_CHARACTERS), reason }, this.#message);
  }
}
