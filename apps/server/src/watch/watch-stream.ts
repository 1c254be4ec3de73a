/**
 * etcdserverpb.Watch: one stream has many watches, distinguished by id. If a client cannot keep up with a watch, its
 * events stay in the state machine's history, never in an unlimited buffer here.
 */
import type { Watch } from '@understudy/mvcc';
import {
  etcdErrors,
  FilterType,
  type RpcError,
  StatusCode,
  type WatchCancelRequest,
  type WatchCreateRequest,
  type WatchRequest,
  type WatchResponse,
  WatchService,
} from '@understudy/protocol';
import {
  type Call,
  type ServiceTableBuilder,
  type Streamable,
  type TypedStreamHandler,
  toRpcError,
} from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { AUTHORIZED_AS, OngoingRead } from '../auth/ongoing-read.js';
import type { Member } from '../member/member.js';
import { BlockedWatches } from './blocked-watches.js';
import { readerWatches } from './reader-watches.js';
import { answerOf, WatchAnswers, type WatchId } from './watch-answers.js';
import { WatchOutput } from './watch-output.js';

/** How soon a request for progress is checked again while a watch of the stream is behind. */
const PROGRESS_RETRY_MS = 100;
/** The memory of a watch, beside its range. That is kept as it came, and again as text. */
const WATCH_BYTES = 1200;
const FILTER_BYTES = 16;
/** The watch id on an answer that is about no single watch. */
const NO_WATCH = -1;
/** An empty key in a watch means the first key there can be. */
const FIRST_KEY = new Uint8Array([0]);

interface Sink {
  send(message: Streamable<WatchResponse>): boolean;
  end(error?: unknown): void;
}

export function addWatchService(table: ServiceTableBuilder, member: Member, access: Access): void {
  const answers = new WatchAnswers((revision) => member.header(revision), member.config.maxRequestBytes);
  const openOnReader = readerWatches(member);
  table.addStream(WatchService.methods.watch, (sink, call) => {
    const open = (to: Sink): WatchStream => new WatchStream(member, to, access, call, answers);
    return member.isReader ? openOnReader(sink, call, open) : open(sink);
  });
}

class WatchStream implements TypedStreamHandler<WatchRequest> {
  readonly #member: Member;
  readonly #sink: Sink;
  readonly #access: Access;
  readonly #call: Call;
  readonly #output: WatchOutput;
  readonly #watches = new Map<WatchId, Watch>();
  /** The memory that each watch has in the process's budget. */
  readonly #keptBytes = new Map<WatchId, number>();
  #closed = false;
  /** Watches to create when the caller is identified. */
  #pending = 0;
  #nextId = 0;
  #progressTimer: NodeJS.Timeout | null = null;
  #progressRetry: NodeJS.Timeout | null = null;
  /** The revision at which all watches were last found up to date; null if one may not be any more. */
  #upToDateAt: number | null = null;
  readonly #wantsProgress = new Set<WatchId>();
  readonly #blocked = new BlockedWatches(() => this.#output.isReady);
  #halfClosed = false;

  constructor(member: Member, sink: Sink, access: Access, call: Call, answers: WatchAnswers) {
    this.#member = member;
    this.#sink = sink;
    this.#access = access;
    this.#call = call;
    this.#output = new WatchOutput({
      member,
      call,
      answers,
      send: (message) => sink.send(message),
      onReady: () => {
        this.#blocked.resume();
        this.#endIfOver();
      },
      onFailure: (error) => this.#fail(error),
    });
    member.metrics.counts.watchStreams += 1;
  }

  onMessage(request: WatchRequest): void {
    if (request.createRequest !== undefined) this.#admit(request.createRequest);
    else if (request.cancelRequest !== undefined) this.#cancel(request.cancelRequest);
    else if (request.progressRequest !== undefined) this.#progressNow();
  }

  onDrain(): void {
    this.#output.onDrain();
  }

  /** As in etcd, a client that sends no more still receives, until nothing more can follow. */
  onHalfClose(): void {
    this.#halfClosed = true;
    this.#endIfOver();
  }

  onClose(): void {
    if (!this.#closed) this.#member.metrics.counts.watchStreams -= 1;
    this.#closed = true;
    if (this.#progressTimer !== null) clearInterval(this.#progressTimer);
    if (this.#progressRetry !== null) clearTimeout(this.#progressRetry);
    for (const watch of this.#watches.values()) watch.cancel();
    this.#watches.clear();
    this.#blocked.clear();
    this.#output.close();
  }

  /** If this member would refuse the caller, it first makes sure that its state is up to date. */
  #admit(request: WatchCreateRequest): void {
    if (request.startRevision < 0) {
      this.#refuse(etcdErrors.compacted.text);
      return;
    }
    if (this.#call.memory?.keep(bytesOf(request)) === false) {
      const { watches } = this.#member.state.mvcc.stats();
      this.#refuse(`understudy: this member has ${watches} watches, and no memory for more watches or connections`);
      return;
    }
    try {
      this.#access.check(AUTHORIZED_AS, request, this.#call);
    } catch {
      this.#createLater(request);
      return;
    }
    this.#create(request);
  }

  #createLater(request: WatchCreateRequest): void {
    this.#pending += 1;
    this.#access
      .demand(AUTHORIZED_AS, request, this.#call)
      .then(() => this.#create(request))
      .catch((error: unknown) => this.#notCreated(request, toRpcError(error)))
      .finally(() => {
        this.#pending -= 1;
        this.#endIfOver();
      });
  }

  /** Clients never retry a cancelled watch. So a member that cannot decide ends the stream, which they resume. */
  #notCreated(request: WatchCreateRequest, error: RpcError): void {
    if (error.code === StatusCode.UNAVAILABLE) this.#fail(error);
    else this.#refuseAdmitted(request, reasonOf(error));
  }

  #fail(error: RpcError): void {
    if (this.#closed) return;
    this.#sink.end(error);
    this.onClose();
  }

  /** Must run in the turn in which the caller was permitted to watch this. */
  #create(request: WatchCreateRequest): void {
    if (this.#closed) return;
    let id: WatchId = NO_WATCH;
    const { fragment } = request;
    const reading = new OngoingRead({
      access: this.#access,
      call: this.#call,
      range: request,
      resume: () => this.#watches.get(id)?.resume(),
      refuse: (error) => this.#end(id, error),
    });
    const opened = this.#member.state.mvcc.watch(
      {
        key: request.key.length === 0 ? FIRST_KEY : request.key,
        rangeEnd: request.rangeEnd,
        startRevision: request.startRevision,
        prevKv: request.prevKv,
        requiresPrevKv: true,
        noPut: request.filters.includes(FilterType.NOPUT),
        noDelete: request.filters.includes(FilterType.NODELETE),
      },
      {
        events: (batch) => reading.permitted() && (this.#output.offer(id, batch, fragment) || this.#block(id)),
        long: (revision) => reading.permitted() && (this.#output.offerLong(id, revision, fragment) || this.#block(id)),
        compacted: (compactRevision) => this.#compacted(id, compactRevision),
      },
    );
    if (!opened.ok) {
      this.#refuseAdmitted(request, 'mvcc: watcher range is empty');
      return;
    }
    const chosen = this.#chooseId(request.watchId);
    if (chosen === null) {
      opened.watch.cancel();
      this.#refuseAdmitted(request, 'mvcc: duplicate watch ID provided on the WatchStream');
      return;
    }
    id = chosen;
    this.#watches.set(id, opened.watch);
    this.#keptBytes.set(id, bytesOf(request));
    if (opened.watch.progress() !== this.#upToDateAt) this.#upToDateAt = null;
    // The state sends a watch nothing before its next turn, so this comes before the first event.
    this.#output.send({ ...this.#response(id), created: true });
    if (request.progressNotify) this.#notifyProgress(id);
  }

  /** The caller may not read it any more. */
  #end(id: WatchId, error: unknown): void {
    const watch = this.#watches.get(id);
    if (watch === undefined) return;
    watch.cancel();
    this.#forget(id);
    this.#output.send({ ...this.#response(id), canceled: true, cancelReason: reasonOf(error) });
    this.#endIfOver();
  }

  #chooseId(wanted: WatchId): WatchId | null {
    if (wanted !== 0) return this.#watches.has(wanted) ? null : wanted;
    while (this.#watches.has(this.#nextId)) this.#nextId += 1;
    this.#nextId += 1;
    return this.#nextId - 1;
  }

  #cancel({ watchId }: WatchCancelRequest): void {
    const watch = this.#watches.get(watchId);
    if (watch === undefined) return;
    watch.cancel();
    this.#forget(watchId);
    this.#output.send({ ...this.#response(watchId), canceled: true });
    this.#endIfOver();
  }

  #block(id: WatchId): false {
    this.#blocked.add(this.#watches.get(id) as Watch);
    return false;
  }

  #compacted(id: WatchId, compactRevision: number): void {
    this.#forget(id);
    // As etcd's: it is up to no revision.
    this.#output.send({ ...this.#response(id, 0), canceled: true, compactRevision });
    this.#endIfOver();
  }

  #refuse(reason: string): void {
    this.#output.send({ ...this.#response(NO_WATCH), created: true, canceled: true, cancelReason: reason });
  }

  #refuseAdmitted(request: WatchCreateRequest, reason: string): void {
    this.#call.memory?.keep(-bytesOf(request));
    this.#refuse(reason);
  }

  #forget(id: WatchId): void {
    this.#call.memory?.keep(-(this.#keptBytes.get(id) ?? 0));
    this.#keptBytes.delete(id);
    this.#output.dropReserve();
    this.#blocked.remove(this.#watches.get(id) as Watch);
    this.#watches.delete(id);
    this.#wantsProgress.delete(id);
  }

  #endIfOver(): void {
    const idle = this.#watches.size === 0 && this.#pending === 0 && this.#output.isEmpty;
    if (this.#halfClosed && idle && !this.#closed) this.#sink.end();
  }

  /** One answer for the whole stream, when all its watches are up to date. */
  #progressNow(): void {
    if (this.#progressRetry !== null) return;
    if (this.#upToDateAt !== this.#member.state.mvcc.revision) this.#upToDateAt = this.#progressOfAll();
    if (this.#upToDateAt !== null) {
      this.#output.send(this.#response(NO_WATCH, this.#upToDateAt));
      return;
    }
    this.#progressRetry = setTimeout(() => {
      this.#progressRetry = null;
      this.#progressNow();
    }, PROGRESS_RETRY_MS);
  }

  #progressOfAll(): number | null {
    let { revision } = this.#member.state.mvcc;
    for (const watch of this.#watches.values()) {
      const reached = watch.progress();
      if (reached === null) return null;
      revision = Math.min(revision, reached);
    }
    return revision;
  }

  #notifyProgress(id: WatchId): void {
    this.#wantsProgress.add(id);
    this.#progressTimer ??= setInterval(() => {
      for (const wanting of this.#wantsProgress) {
        const revision = this.#watches.get(wanting)?.progress() ?? null;
        if (revision !== null) this.#output.send(this.#response(wanting, revision));
      }
    }, this.#member.config.watchProgressIntervalMs);
  }

  #response(watchId: WatchId, revision?: number): WatchResponse {
    return answerOf(this.#member.header(revision), watchId, [], false);
  }
}

function bytesOf({ key, rangeEnd, filters }: WatchCreateRequest): number {
  return WATCH_BYTES + 2 * (key.length + rangeEnd.length) + FILTER_BYTES * filters.length;
}

/** Formats an error as gRPC for Go does, which is what etcd's clients look for. */
function reasonOf(error: unknown): string {
  const { codeName, text } = toRpcError(error);
  const name = codeName.toLowerCase().replace(/(?:^|_)([a-z])/g, (_, letter: string) => letter.toUpperCase());
  return `rpc error: code = ${name} desc = ${text}`;
}
