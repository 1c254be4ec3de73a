/**
 * Chooses the member for a redirect. The client opens a connection of its own, so the proof can only be recent: it lasts
 * while the connection on which it was given stays open, and for a second at most. Nothing is asked without a request.
 */
import type { DialTls } from '../tls/tls-certificates.js';
import type { ForwardOptions } from './member-socket.js';
import { type DialEnd, type Dialling, dialStaggered } from './staggered-dial.js';
import { connectVerified } from './verified-dial.js';

const PROOF_MS = 1000;

/** Finds a member that `options.verify` has accepted within the last second. */
export class RedirectTargets {
  readonly #tls: DialTls | undefined;
  readonly #options: ForwardOptions;
  /** Pending and recent verdicts, by origin. */
  readonly #verdicts = new Map<string, Promise<boolean>>();

  constructor(tls: DialTls | undefined, options: ForwardOptions) {
    this.#tls = tls;
    this.#options = options;
  }

  /** The first of the URLs that is verified; null if none is. */
  choose(urls: readonly string[]): Promise<string | null> {
    const { verify } = this.#options;
    if (verify === undefined) return Promise.resolve(urls[0] ?? null);
    const targets = urls.map((url) => new URL(url));
    return new Promise((resolve) => {
      const ask = (target: URL, end: DialEnd): Dialling => {
        const verdict = this.#verdicts.get(target.origin) ?? this.#ask(target, verify);
        this.#verdicts.set(target.origin, verdict);
        void verdict.then((isVerified) => {
          if (!isVerified) return end.failed();
          end.answered();
          resolve(urls[targets.indexOf(target)] ?? null);
        });
        // Other requests may wait for the same verdict.
        return { destroy: () => undefined };
      };
      dialStaggered(targets, ask, () => resolve(null));
    });
  }

  #ask(target: URL, verify: NonNullable<ForwardOptions['verify']>): Promise<boolean> {
    const forget = (): void => void this.#verdicts.delete(target.origin);
    let hasAnswered = false;
    const onAnswer: typeof verify = (...answer) => {
      hasAnswered = true;
      return verify(...answer);
    };
    return new Promise((resolve) => {
      connectVerified(target, this.#tls, { ...this.#options, verify: onAnswer }, (error, socket) => {
        if (error === null) {
          socket.once('close', forget).unref();
          setTimeout(() => socket.destroy(), PROOF_MS).unref();
          resolve(true);
          return;
        }
        // Clients may have a route or a certificate that this machine lacks, and `verify` may have other evidence.
        const verdict = hasAnswered ? Promise.resolve(false) : verify(target, undefined).catch(() => false);
        resolve(verdict.finally(forget));
      });
    });
  }
}
