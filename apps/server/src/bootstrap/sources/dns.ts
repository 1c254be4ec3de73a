/**
 * `--bootstrap`: asks the machines behind the names of `--join`, this one included. A machine that waits to bootstrap is
 * still asked after it has left DNS; `bootstrapByDns` relies on that.
 */
import { isIP } from 'node:net';
import type { Config } from '../../config/config.js';
import { hostOf } from '../../net/address-kinds.js';
import { type Destination, describe, destinationsOf, dialTo } from '../../net/addresses.js';
import type { Dial } from '../../net/dial.js';
import { type Answer, survey } from '../../peers/discovery.js';

/** A machine that has left DNS and is unreachable for so long is gone. */
const FORGET_AFTER_MS = 30_000;

export interface DnsSourceDeps {
  /** The machines behind a URL. Rejects if they are not known. */
  readonly lookUp: (url: string) => Promise<readonly Destination[]>;
  readonly ask: (destination: Destination) => Promise<Answer>;
}

export function dnsSourceDeps(dial: Dial): DnsSourceDeps {
  return {
    lookUp: (url) => destinationsOf(url, dial),
    ask: async (destination) => (await survey([destination.url], dialTo(destination, dial)))[0] as Answer,
  };
}

export class DnsSource {
  readonly #deps: DnsSourceDeps;
  readonly #config: Config;
  /** The machines that have answered, by their description. */
  readonly #seen = new Map<string, { readonly destination: Destination; readonly atMs: number }>();

  constructor(deps: DnsSourceDeps, config: Config) {
    this.#deps = deps;
    this.#config = config;
  }

  /** A name that cannot be looked up counts as an unreachable machine. */
  async askAll(): Promise<Answer[]> {
    const unknown: Answer[] = [];
    const listed = await Promise.all(
      this.#config.join.map((url) =>
        this.#deps.lookUp(url).then(
          (found) => this.#ofOwnFamily(found),
          (error: Error) => void unknown.push({ url, kind: 'silent', cause: error.message }),
        ),
      ),
    );
    const sinceMs = performance.now() - FORGET_AFTER_MS;
    const recent = [...this.#seen.values()].filter(({ atMs }) => atMs > sinceMs).map(({ destination }) => destination);
    const all = new Map([...listed.flatMap((found) => found ?? []), ...recent].map((one) => [describe(one), one]));
    const answers = await Promise.all(
      [...all].map(async ([url, destination]): Promise<Answer> => {
        const answer = await this.#deps.ask(destination);
        if (answer.kind === 'none') this.#seen.set(url, { destination, atMs: performance.now() });
        return { ...answer, url };
      }),
    );
    return [...unknown, ...answers].sort((one, other) => (one.url < other.url ? -1 : 1));
  }

  /** A name may have two addresses for each machine, which listens at one of them. */
  #ofOwnFamily(found: readonly Destination[]): readonly Destination[] {
    const family = isIP(hostOf(this.#config.advertisePeerUrls[0] ?? '')) || 4;
    const same = found.filter(({ address }) => address?.family === family);
    return same.length > 0 ? same : found;
  }
}
