// The machines that stand by. These are an operator's calls.
import { LadderService, type StandbyApproveResponse, type StandbyListResponse } from '@understudy/protocol';
import type { Dispatcher } from '../calls/dispatcher.js';
import { type CallOptions, NO_OPTIONS } from '../contracts/call-options.js';

const { methods } = LadderService;

/** The other methods of `LadderService` are called with `client.call`. */
export class Ladder {
  private readonly dispatcher: Dispatcher;

  /** For `Client`. */
  constructor(dispatcher: Dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** The standbys. One that waits for an approval has the reason in `untrusted`. */
  standbyList(options: CallOptions = NO_OPTIONS): Promise<StandbyListResponse> {
    return this.dispatcher.ask(methods.standbyList, {}, options);
  }

  /**
   * Lets the leader activate a standby while users are on. `standby` is its name, its registration or a peer URL.
   * @throws ClientError NOT_FOUND; FAILED_PRECONDITION if several machines match; PERMISSION_DENIED without the role root
   */
  standbyApprove(standby: string, options: CallOptions = NO_OPTIONS): Promise<StandbyApproveResponse> {
    return this.dispatcher.ask(methods.standbyApprove, { standby }, options);
  }
}
