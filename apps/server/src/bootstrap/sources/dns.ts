/**
 * `--bootstrap`: asks the machines behind the names of `--join`, this one included. A machine that waits to bootstrap is
 * still asked after it has left DNS; `bootstrapByDns` relies on that.
 *
 * The copies of an app may be replaced at new addresses for as long as they are not ready, and each would then wait for
 * its predecessor. So a copy that is unlisted and unreachable counts only if it may have bootstrapped.
 */
import { isIP } from 'node:net';
import {
  type Answer,
  type Destination,
  type Dial,
  destinationsOf,
  dialTo,
  hostOf,
  survey,
  withHost,
} from '@understudy/cluster/internal/peers';
import type { Config } from '../../config/config.js';
import { isLoopback, isOfThisMachine } from '../../net/address-kinds.js';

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
  /** Those that have been the lowest in a view of this machine. No other can bootstrap with its agreement. */
  readonly #agreedTo = new Set<string>();

  constructor(deps: DnsSourceDeps, config: Config) {
    this.#deps = deps;
    this.#config = config;
  }

  async askAll(): Promise<Answer[]> {
    const { listed, failures } = await lookUpAll(this.#deps, this.#config);
    const sinceMs = performance.now() - FORGET_AFTER_MS;
    const recent = [...this.#seen.values()].filter(({ atMs }) => atMs > sinceMs).map(({ destination }) => destination);
    const all = new Map([...listed, ...recent].map((one) => [describeDestination(one), one]));
    const answers = await Promise.all(
      [...all].map(async ([url, destination]): Promise<Answer> => {
        const answer = await this.#deps.ask(destination);
        if (answer.kind === 'none') this.#seen.set(url, { destination, atMs: performance.now() });
        return { ...answer, url, ...(await markIfIndirect(this.#deps, destination, answer, this.#config)) };
      }),
    );
    const listedUrls = new Set(listed.map(describeDestination));
    const counts = ({ kind, url }: Answer): boolean =>
      !this.#config.embedded || kind !== 'silent' || listedUrls.has(url) || this.#agreedTo.has(url);
    const counted = [...failures, ...answers.filter(counts)];
    this.#noteLowest(counted);
    return counted.sort((one, other) => (one.url < other.url ? -1 : 1));
  }

  #noteLowest(answers: readonly Answer[]): void {
    if (answers.some((answer) => 'cause' in answer)) return;
    const waiting = answers.flatMap((answer) => (answer.kind === 'none' && answer.registration !== '' ? answer : []));
    const [lowest] = waiting.map(({ registration }) => registration).sort();
    for (const { url, registration } of waiting) if (registration === lowest) this.#agreedTo.add(url);
  }
}

/** A name that cannot be looked up counts as an unreachable machine. */
export async function lookUpAll(
  { lookUp }: DnsSourceDeps,
  config: Config,
): Promise<{ readonly listed: Destination[]; readonly failures: Answer[] }> {
  const failures: Answer[] = [];
  const listed = await Promise.all(
    config.join.map((url) =>
      lookUp(url).then(
        (found) => ofOwnFamily(found, config),
        (error: Error) => void failures.push({ url, kind: 'silent', cause: error.message }),
      ),
    ),
  );
  return { listed: listed.flatMap((found) => found ?? []), failures };
}

/** A name may have two addresses for each machine, which listens at one of them. */
function ofOwnFamily(found: readonly Destination[], { advertisePeerUrls }: Config): readonly Destination[] {
  const family = isIP(hostOf(advertisePeerUrls[0] ?? '')) || 4;
  const same = found.filter(({ address }) => address?.family === family);
  return same.length > 0 ? same : found;
}

/** See `Answer.isIndirect`. */
export async function markIfIndirect(
  { lookUp }: DnsSourceDeps,
  destination: Destination,
  { machine }: Answer,
  { advertisePeerUrls: [own = ''], embedded }: Config,
): Promise<Pick<Answer, 'isIndirect'>> {
  if (!embedded || machine?.peerUrl !== own) return {};
  const url = addressUrl(destination);
  if ((await lookUp(own).catch(() => [])).map(addressUrl).includes(url)) return {};
  // Machines on loopback have all local addresses in common.
  const isLocal = !isLoopback(own) && isOfThisMachine(url) && new URL(url).port === new URL(own).port;
  return { isIndirect: !isLocal };
}

/** The URL with the address in place of the name. */
export function addressUrl({ url, address }: Destination): string {
  if (address === null) return url;
  return withHost(url, address.family === 6 ? `[${address.address}]` : address.address);
}

/** Formats a destination for messages. */
function describeDestination({ url, address }: Destination): string {
  return address === null ? url : `${url} at ${address.address}`;
}
