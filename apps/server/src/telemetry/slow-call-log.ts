/**
 * The log line of a slow call. Of a request, it has only the size and a key range: never a value, password or token.
 * Each connection and each host gets only a share of the lines, so that one flood does not hide the other clients.
 */
import { AuthService, KVService, type MethodDescriptor, type TxnRequest } from '@understudy/protocol';
import { MAX_USER_CHARACTERS } from './client-loads.js';
import type { Logger } from './logger.js';

/** A connection gets one line in this time. */
const WINDOW_MS = 1000;
const MAX_LINES_PER_HOST = 5;
const MAX_LINES = 20;
const MAX_KEY_BYTES = 200;

interface SlowCall {
  readonly client: string;
  readonly user: string;
  readonly method: MethodDescriptor;
  readonly request: object;
  readonly requestBytes: number;
  readonly responseBytes: number;
  readonly durationMs: number;
}

interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd?: Uint8Array;
}

export class SlowCallLog {
  readonly #logger: Pick<Logger, 'warn'>;
  #windowEndMs = 0;
  /** The connections that have a line in this window. */
  #logged: string[] = [];
  #longestLoggedMs = 0;
  /** Slow calls of any client since the last line. */
  #suppressed = 0;

  constructor(logger: Pick<Logger, 'warn'>) {
    this.#logger = logger;
  }

  log({ client, user, method, request, requestBytes, responseBytes, durationMs }: SlowCall, nowMs: number): void {
    if (!this.#admit(client, durationMs, nowMs)) {
      this.#suppressed += 1;
      return;
    }
    const range = rangeOf(method, request);
    const fields = {
      client,
      user: user.slice(0, MAX_USER_CHARACTERS) || undefined,
      method: method.path,
      key: keyText(range?.key),
      rangeEnd: keyText(range?.rangeEnd),
      // The size would reveal the length of a password.
      requestBytes: method.service === AuthService.typeName ? undefined : requestBytes,
      responseBytes,
      durationMs: Math.round(durationMs),
      suppressed: this.#suppressed,
    };
    this.#logger.warn(fields, 'a call was slow');
    this.#suppressed = 0;
  }

  #admit(client: string, durationMs: number, nowMs: number): boolean {
    if (nowMs >= this.#windowEndMs) {
      this.#windowEndMs = nowMs + WINDOW_MS;
      this.#logged = [];
      this.#longestLoggedMs = 0;
    }
    if (this.#logged.includes(client)) return false;
    const isOverLimit =
      this.#logged.length >= MAX_LINES ||
      this.#logged.filter((other) => hostOf(other) === hostOf(client)).length >= MAX_LINES_PER_HOST;
    // The many calls that a heavy one delays must not hide it. Durations can double only a few times.
    if (isOverLimit && durationMs < 2 * this.#longestLoggedMs) return false;
    this.#longestLoggedMs = Math.max(this.#longestLoggedMs, durationMs);
    this.#logged.push(client);
    return true;
  }
}

function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':'));
}

/** For a transaction, its first range of several keys, or else its first key. */
function rangeOf(method: MethodDescriptor, request: object): KeyRange | undefined {
  if (method.service !== KVService.typeName) return undefined;
  if (method.path !== KVService.methods.txn.path) return request as KeyRange;
  const ranges = rangesIn(request as TxnRequest);
  return ranges.find(({ rangeEnd }) => rangeEnd?.length) ?? ranges[0];
}

function rangesIn({ success, failure, compare }: TxnRequest): KeyRange[] {
  const operations = [...success, ...failure].flatMap<KeyRange>((op) =>
    op.requestTxn ? rangesIn(op.requestTxn) : (op.requestRange ?? op.requestPut ?? op.requestDeleteRange ?? []),
  );
  return [...operations, ...compare];
}

/** Printable ASCII, with `\xNN` for other bytes and the backslash. */
function keyText(key: Uint8Array | undefined): string | undefined {
  if (key === undefined || key.length === 0) return undefined;
  const escaped = (byte: string): string => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`;
  const text = String.fromCharCode(...key.subarray(0, MAX_KEY_BYTES)).replace(/[^ -~]|\\/g, escaped);
  return key.length > MAX_KEY_BYTES ? `${text}...` : text;
}
