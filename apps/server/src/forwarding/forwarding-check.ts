/**
 * Finds out whether a standby reaches the client port of any voter, in the way that a forwarded call does. Followers are
 * asked before the leader. A restart or an election must not count, so a failure is reported only if it lasts.
 */
import { request } from 'node:http';
import type { Socket } from 'node:net';
import { connectVerified, type DialTls, FORWARDED_HEADER, type ForwardOptions } from '@understudy/rpc-server';
import { IDENTITY_PATH } from '@understudy/rpc-server/internal';

export interface ForwardingCheckDeps {
  /** Client URLs, the leader's first. */
  readonly targets: () => readonly string[];
  /** Without a leader, no voter is expected to serve, and the standby is not ready anyway. */
  readonly isRegistered: () => boolean;
  /** Resolves with the reason why the voter at this URL cannot be used; null if it can. Never rejects. */
  readonly ask: (url: string) => Promise<string | null>;
  /** Called when a failure has lasted, and with null when it is over. */
  readonly onChange: (fault: string | null) => void;
}

const TICK_MS = 1000;
/** How long a success counts, and how long if somebody probes the standby. */
const IDLE_INTERVAL_MS = 30_000;
const PROBED_INTERVAL_MS = 5000;
/** A failure is reported once it has lasted so long, and is then tried again at this interval. */
const PATIENCE_MS = 5000;
const ANSWER_TIMEOUT_MS = 2000;
const MAX_NAMED_VOTERS = 3;

export class ForwardingCheck {
  /** Why no voter is reached, once that has lasted. */
  fault: string | null = null;
  readonly #deps: ForwardingCheckDeps;
  readonly #timer = setInterval(() => this.#runIfDue(IDLE_INTERVAL_MS), TICK_MS).unref();
  #running: Promise<void> | null = null;
  #checkedAtMs = Number.NEGATIVE_INFINITY;
  /** Set while all checks since then have failed. */
  #failing: { readonly sinceMs: number; readonly reason: string } | null = null;
  #hasSucceeded = false;

  constructor(deps: ForwardingCheckDeps) {
    this.#deps = deps;
  }

  /** For the probes. A standby is not ready before its first success. Never rejects. */
  async whyNotReady(): Promise<string | null> {
    this.#runIfDue(this.#hasSucceeded ? PROBED_INTERVAL_MS : 0);
    if (this.#hasSucceeded || this.fault !== null) return this.fault;
    await this.#running;
    return this.#hasSucceeded ? null : (this.#failing?.reason ?? 'it has not reached a voter yet');
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  #runIfDue(afterSuccessMs: number): void {
    if (!this.#deps.isRegistered()) {
      this.#failing = null;
      return;
    }
    const intervalMs = this.fault !== null ? PATIENCE_MS : this.#failing === null ? afterSuccessMs : 0;
    if (performance.now() - this.#checkedAtMs < intervalMs) return;
    this.#running ??= this.#run().finally(() => {
      this.#running = null;
    });
  }

  async #run(): Promise<void> {
    const reason = await this.#askVoters();
    const nowMs = performance.now();
    this.#checkedAtMs = nowMs;
    this.#hasSucceeded ||= reason === null;
    this.#failing = reason === null ? null : { sinceMs: this.#failing?.sinceMs ?? nowMs, reason };
    if (this.#failing !== null && this.fault === null && nowMs - this.#failing.sinceMs < PATIENCE_MS) return;
    if ((reason === null) !== (this.fault === null)) this.#deps.onChange(reason);
    this.fault = reason;
  }

  async #askVoters(): Promise<string | null> {
    const reasons: string[] = [];
    for (const url of this.#deps.targets().toReversed()) {
      const reason = await this.#deps.ask(url);
      if (reason === null) return null;
      reasons.push(`${url}: ${reason}`);
    }
    return reasons.slice(-MAX_NAMED_VOTERS).join('; ') || 'no voter publishes a client URL that this machine can dial';
  }
}

/** See `ForwardingCheckDeps.ask`. */
export function askVoter(url: string, tls: DialTls | undefined, options: ForwardOptions): Promise<string | null> {
  const target = new URL(url);
  let cause: string | undefined;
  const note = ({ code, message }: NodeJS.ErrnoException): void => {
    cause ??= code ?? message;
  };
  const noting: ForwardOptions = {
    ...options,
    onConnection: (_, connection) => (connection as Socket).once('error', note),
    verify: async (...shown) => {
      const isMember = (await options.verify?.(...shown)) ?? true;
      if (!isMember) cause ??= 'no member of this cluster answers there';
      return isMember;
    },
  };
  return new Promise((resolve) => {
    connectVerified(target, tls, noting, (error, socket) => {
      if (socket.errored) note(socket.errored);
      if (error === null) resolve(askVersion(target, socket));
      else resolve(cause ?? 'it does not answer, or refuses the certificate of this machine');
    });
  });
}

/** The member's peer port may have vouched for a URL that leads elsewhere from here, as one on loopback does. */
function askVersion({ host }: URL, socket: Socket): Promise<string | null> {
  const headers = { host, [FORWARDED_HEADER]: '1' };
  const asked = request({ createConnection: () => socket, method: 'HEAD', path: IDENTITY_PATH, headers });
  const timer = setTimeout(() => asked.destroy(new Error('it does not answer')), ANSWER_TIMEOUT_MS);
  return new Promise<string | null>((resolve) => {
    asked.on('response', ({ statusCode = 0 }) => resolve(statusCode < 500 ? null : 'no member serves clients there'));
    asked.on('error', ({ message }) => resolve(message)).end();
  }).finally(() => {
    clearTimeout(timer);
    socket.destroy();
  });
}
