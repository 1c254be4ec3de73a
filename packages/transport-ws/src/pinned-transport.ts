/** A transport with a built-in admission check, for clusters whose members are listed by hand. */
import type { PeerAddress, RaftLog, RaftNodeOptions, TransportHandlers } from '@understudy/raft-node';
import type { TransportLogger } from './environment.js';
import type { Identity } from './identity.js';
import { invalid, resolveOptions, type WsTransportOptions } from './options.js';
import { PinnedAdmission } from './pinned-admission.js';
import { PROCESS_WARNINGS } from './process-warnings.js';
import { WsTransport } from './ws-transport.js';

/** The collaborators of a `PinnedTransport`. */
export interface PinnedTransportDeps {
  /** The member's log, such as a `WalLevel`, before the node is started on it. */
  readonly log: Pick<RaftLog, 'lastIndex'> & { readonly identity: Identity };
  /** Default: warnings become process warnings. */
  readonly logger?: TransportLogger;
}

/** Options of a `PinnedTransport`. Pass the same `bootstrap` as to the node; a member that joins has none. */
export interface PinnedTransportOptions extends WsTransportOptions, Pick<RaftNodeOptions, 'bootstrap'> {
  /**
   * The file that records (pins) the data directory id of each member. It must be on the same disk as the log, in an
   * existing directory.
   */
  readonly file: string;
}

/** New members refuse each other until all have met, so they dial again soon. */
const RETRY_MS = 250;
/** The limit on cluster size, since the first message of a connection lists the directory id of each member. */
const MAX_MEMBERS = 32;

/**
 * A transport that refuses a member that has lost its data directory or has a different bootstrap list; the refused
 * member's node fails. An initial member connects only after all of its peers have recorded its directory id, and one that
 * joins after a majority of the voters has.
 */
export class PinnedTransport extends WsTransport {
  readonly #admission: PinnedAdmission;
  readonly #self: number;
  readonly #logger: TransportLogger;
  readonly #faultAfterMs: number;
  #timer: NodeJS.Timeout | undefined;

  /** Throws `invalid-options`, `refused` if `file` belongs to another log, and the errors of the file system. */
  constructor(deps: PinnedTransportDeps, options: PinnedTransportOptions) {
    const { log, logger = PROCESS_WARNINGS } = deps;
    const { file, bootstrap, ...given } = options;
    if (typeof file !== 'string' || file === '') throw invalid('file must be a path');
    const connections = { refusedRetryMs: RETRY_MS, backoffMaxMs: RETRY_MS, ...given };
    const { faultAfterMs } = resolveOptions(connections);
    const admission = new PinnedAdmission(log, file, bootstrap?.members.map(({ id }) => id) ?? []);
    super(
      {
        identity: log.identity,
        logger,
        admit: (hello) => admission.admit(hello),
        founding: () => admission.text,
        onRefused: (refusal) => admission.refused(refusal),
      },
      connections,
    );
    this.#admission = admission;
    this.#self = log.identity.memberId;
    this.#logger = logger;
    this.#faultAfterMs = faultAfterMs;
  }

  override start(handlers: TransportHandlers): void {
    this.#admission.voters = () => handlers.voters?.() ?? [];
    super.start(handlers);
    this.#admission.onFatal = (error) => handlers.onFatal?.(error);
    this.#timer = setTimeout(() => {
      const { awaited } = this.#admission;
      if (awaited.length > 0)
        this.#logger.warn('this member is new, and waits until its peers have met it', { awaited });
    }, this.#faultAfterMs);
  }

  /** Throws `invalid-options` for a cluster of more than 32 members. */
  override setPeers(peers: readonly PeerAddress[]): void {
    const ids = peers.map(({ id }) => id).filter((id) => id !== this.#self);
    if (ids.length >= MAX_MEMBERS) throw invalid(`${ids.length + 1} members; the limit is ${MAX_MEMBERS}`);
    this.#admission.peers = ids;
    super.setPeers(peers);
  }

  override stop(): Promise<void> {
    clearTimeout(this.#timer);
    return super.stop();
  }
}
