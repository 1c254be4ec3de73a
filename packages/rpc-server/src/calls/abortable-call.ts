/** A unary call from the client port. Its signal, which aborts when the caller is gone, is created when first read. */
import type { Call, Caller } from './service-table.js';

type Given = Omit<Call, 'signal' | 'identity' | 'arrivedMs'>;

export class AbortableCall implements Call {
  readonly raw: Uint8Array | null;
  readonly timeoutMs: number | undefined;
  readonly client: string | undefined;
  readonly token: string | undefined;
  readonly commonName: string | undefined;
  readonly loginRefusal: string | undefined;
  readonly certificate: Call['certificate'];
  readonly forwardedBy: string | undefined;
  readonly native: boolean;
  readonly requireLeader: boolean;
  readonly trace: Call['trace'];
  readonly memory: Call['memory'];
  identity: Caller | null | undefined;
  arrivedMs: number | undefined = undefined;
  #controller: AbortController | null = null;
  #gone = false;

  constructor(given: Given) {
    this.raw = given.raw;
    this.timeoutMs = given.timeoutMs;
    this.client = given.client;
    this.token = given.token;
    this.commonName = given.commonName;
    this.loginRefusal = given.loginRefusal;
    this.certificate = given.certificate;
    this.forwardedBy = given.forwardedBy;
    this.native = given.native === true;
    this.requireLeader = given.requireLeader === true;
    this.trace = given.trace;
    this.memory = given.memory;
  }

  get signal(): AbortSignal {
    this.#controller ??= new AbortController();
    if (this.#gone) this.#controller.abort();
    return this.#controller.signal;
  }

  /** To be called when the caller has cancelled or disconnected. */
  abandon(): void {
    this.#gone = true;
    this.#controller?.abort();
  }
}
