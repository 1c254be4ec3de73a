// Downloads a member's snapshot and checks the hash at its end. A slow reader slows the server down. The snapshot comes
// from one member in one stream; if the stream breaks, the caller must begin again.
import {
  IntegrityService,
  KVService,
  MaintenanceService,
  type MethodDescriptor,
  RangeRequest,
  type RpcError,
  SnapshotResponse,
  StatusCode,
  type StreamSink,
} from '@understudy/protocol';
import { limitTime, onAbort } from '@understudy/waiting';
import type { Dispatcher } from '../calls/dispatcher.js';
import type { Credentials } from '../connections/credentials.js';
import type { EndpointState } from '../connections/endpoint-state.js';
import type { PieceHash, Platform } from '../connections/platform.js';
import type { Stream } from '../connections/transport.js';
import { choice, known, type Names, text } from '../contracts/arguments.js';
import { ClientError, invalidArgument, serverError } from '../contracts/client-error.js';
import { compareBytes, joinBytes } from '../runtime/bytes.js';

export interface SnapshotProgress {
  /** Bytes received so far. */
  readonly bytes: number;
  /** Bytes still to come; an estimate until the last chunk. */
  readonly remainingBytes: number;
}

export interface SnapshotOptions {
  /** The member whose snapshot is read. Default: any voter. */
  readonly endpoint?: string | undefined;
  /**
   * With `linearizable` (the default), the file has every write that was acknowledged before the call, which needs a
   * quorum. `serializable` rescues whatever the member has, also from a learner.
   */
  readonly consistency?: 'linearizable' | 'serializable' | undefined;
  /**
   * Only with `serializable`, for a client without `auth`: the member verifies this login itself. A client's own login
   * needs a quorum.
   */
  readonly login?: Credentials | undefined;
  /** Called after each chunk. */
  readonly onProgress?: ((progress: SnapshotProgress) => void) | undefined;
  /** Ends the download with `CANCELLED`. */
  readonly signal?: AbortSignal | undefined;
  /** Milliseconds until a quorum must have answered, or the connection must be open. Default: the client's `timeoutMs`. */
  readonly timeoutMs?: number | undefined;
}

const SNAPSHOT_OPTIONS: Names<SnapshotOptions> = {
  endpoint: true,
  consistency: true,
  login: true,
  onProgress: true,
  signal: true,
  timeoutMs: true,
};
const SERIALIZABLE = { linearizable: false, serializable: true } as const;

const { snapshot } = MaintenanceService.methods;
const { rescue } = IntegrityService.methods;
const ANY_READ = RangeRequest.create({ key: Uint8Array.of(0), countOnly: true });

/** The file ends with the SHA-256 of everything before. */
const HASH_BYTES = 32;

type SnapshotMethod = MethodDescriptor<object, SnapshotResponse, 'server-stream'>;

interface Piece {
  readonly blob: Uint8Array;
  readonly remainingBytes: number;
  /** Size of the message, to be returned to the server's credit. */
  readonly size: number;
}

/**
 * The bytes of a snapshot file, in order.
 * @throws ClientError DATA_LOSS if the hash does not match, so the file is unusable; UNAVAILABLE if the stream broke
 */
export async function* downloadSnapshot(
  dispatcher: Dispatcher,
  { sha256 }: Pick<Platform, 'sha256'>,
  timeoutMs: number,
  options: SnapshotOptions,
): AsyncGenerator<Uint8Array, void, undefined> {
  const { consistency = 'linearizable', login, onProgress } = known(options, SNAPSHOT_OPTIONS);
  const isSerializable = choice('consistency', consistency, SERIALIZABLE);
  if (login !== undefined && !isSerializable) throw invalidArgument('login needs the consistency serializable');
  if (sha256 === undefined) {
    throw new ClientError('UNIMPLEMENTED', 'a browser cannot check a snapshot', { outcome: 'not-applied' });
  }
  const pieces = await (isSerializable ? openRescue : openConfirmed)(dispatcher, timeoutMs, options);
  const check = new TrailingHash(sha256());
  let bytes = 0;
  try {
    for (let piece = await pieces.next(); piece !== undefined; piece = await pieces.next()) {
      const { blob, remainingBytes } = piece;
      check.push(blob);
      bytes += blob.length;
      onProgress?.({ bytes, remainingBytes });
      yield blob;
      pieces.done(piece);
    }
    if (check.holds()) return;
    const text = `the snapshot of ${bytes} bytes does not have the hash at its end`;
    throw new ClientError('DATA_LOSS', text, { outcome: 'not-applied', endpoint: pieces.state.endpoint.name });
  } finally {
    pieces.close();
  }
}

/** etcd and Understudy 0.2.0 send whatever they have. So a linearizable read first brings the member up to date. */
async function openConfirmed(dispatcher: Dispatcher, timeoutMs: number, options: SnapshotOptions): Promise<Pieces> {
  const read = { endpoint: options.endpoint, signal: options.signal, timeoutMs: options.timeoutMs };
  const memberId = await dispatcher
    .call(KVService.methods.range, ANY_READ, read, ({ header }) => header?.memberId, false)
    .catch((error: ClientError) => {
      // Such a user is not root. The server logs the denial of the snapshot itself.
      if (error.code !== 'PERMISSION_DENIED') throw error;
    });
  const endpoint = options.endpoint ?? (memberId ? dispatcher.endpointOf(memberId) : undefined);
  return open(dispatcher, timeoutMs, { ...options, endpoint }, snapshot, {});
}

/** The snapshot of a server without this method needs no quorum either. */
async function openRescue(dispatcher: Dispatcher, timeoutMs: number, options: SnapshotOptions): Promise<Pieces> {
  const { user, password } = options.login ?? { user: '', password: '' };
  const request = { user: text('login.user', user), password: text('login.password', password) };
  const pieces = await open(dispatcher, timeoutMs, options, rescue, request);
  if (pieces.failure?.code !== StatusCode.UNIMPLEMENTED) return pieces;
  pieces.close();
  return open(dispatcher, timeoutMs, options, snapshot, {});
}

/** A stream that is refused for its token is opened again with a new one. */
async function open(
  dispatcher: Dispatcher,
  timeoutMs: number,
  options: SnapshotOptions,
  method: SnapshotMethod,
  request: object,
): Promise<Pieces> {
  for (let refusals = 0; ; refusals += 1) {
    const pieces = new Pieces(await connect(dispatcher, timeoutMs, options), method, request, options.signal);
    await pieces.arrival();
    if (pieces.failure === undefined || !dispatcher.renewToken(pieces.state, pieces.failure, refusals)) return pieces;
    pieces.close();
  }
}

async function connect(dispatcher: Dispatcher, timeoutMs: number, options: SnapshotOptions): Promise<EndpointState> {
  const { endpoint, signal } = options;
  const ms = options.timeoutMs ?? timeoutMs;
  const limit = limitTime(ms, signal);
  try {
    return await dispatcher.connection({ pinned: endpoint, avoid: undefined }, limit.signal);
  } catch (error) {
    if (signal?.aborted === true) throw cancelled(undefined);
    if (!limit.signal.aborted) throw error;
    const cause = dispatcher.whyNotConnected(endpoint);
    const text = `no connection within ${ms} ms${cause === undefined ? '' : `: ${cause.message}`}`;
    const details = { outcome: 'not-applied', retryable: true, endpoint, waitedFor: 'connection', cause } as const;
    throw new ClientError('DEADLINE_EXCEEDED', text, details);
  } finally {
    limit.end();
  }
}

function cancelled(state: EndpointState | undefined): ClientError {
  const details = { outcome: 'not-applied', endpoint: state?.endpoint.name } as const;
  return new ClientError('CANCELLED', 'the snapshot was aborted', details);
}

// Pieces that were received and not read yet; the server's credit limits their size.
class Pieces implements StreamSink {
  readonly manualCredit = true;
  readonly state: EndpointState;
  /** The error with which the stream has ended. */
  failure: RpcError | undefined = undefined;
  private readonly queue: Piece[] = [];
  // pieces before `head` were read
  private head = 0;
  private waiter: (() => void) | undefined = undefined;
  private ended = false;
  private error: Error | undefined = undefined;
  private readonly unlisten: () => void;
  private readonly stream: Stream<object> | undefined;

  constructor(state: EndpointState, method: SnapshotMethod, request: object, signal: AbortSignal | undefined) {
    this.state = state;
    this.unlisten = onAbort(signal, () => this.fail(cancelled(state)));
    try {
      this.stream = state.connection?.session.openStream(method, this);
      this.stream?.send(request);
      this.stream?.halfClose();
    } catch (error) {
      this.end(error as RpcError);
    }
  }

  message(payload: Uint8Array): void {
    const { blob, remainingBytes } = SnapshotResponse.decode(payload);
    this.queue.push({ blob, remainingBytes, size: payload.length });
    this.wake();
  }

  end(error: RpcError | undefined): void {
    this.failure = error;
    if (error === undefined) this.ended = true;
    else this.error ??= serverError(error, this.state.endpoint.name, 'not-applied');
    this.wake();
  }

  private fail(error: ClientError): void {
    this.error = error;
    this.wake();
  }

  /** Resolves when there is a piece to read, or the stream is over. */
  async arrival(): Promise<void> {
    if (this.error !== undefined || this.ended || this.head < this.queue.length) return;
    await new Promise<void>((resolve) => {
      this.waiter = resolve;
    });
  }

  async next(): Promise<Piece | undefined> {
    await this.arrival();
    if (this.error !== undefined) throw this.error;
    if (this.head === this.queue.length) return undefined;
    const piece = this.queue[this.head] as Piece;
    this.head += 1;
    if (this.head === this.queue.length) {
      this.queue.length = 0;
      this.head = 0;
    }
    return piece;
  }

  done({ size }: Piece): void {
    this.stream?.consume(size);
  }

  close(): void {
    this.unlisten();
    this.stream?.cancel();
  }

  private wake(): void {
    const { waiter } = this;
    this.waiter = undefined;
    waiter?.();
  }
}

// Hashes everything except the last bytes, which are known only at the end.
class TrailingHash {
  private readonly hash: PieceHash;
  private held: Uint8Array = new Uint8Array(0);

  constructor(hash: PieceHash) {
    this.hash = hash;
  }

  push(blob: Uint8Array): void {
    const all = joinBytes(this.held, blob);
    const sure = Math.max(0, all.length - HASH_BYTES);
    this.hash.update(all.subarray(0, sure));
    this.held = all.subarray(sure);
  }

  holds(): boolean {
    return this.held.length === HASH_BYTES && compareBytes(this.hash.digest(), this.held) === 0;
  }
}
