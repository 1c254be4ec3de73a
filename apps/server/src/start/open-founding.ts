/**
 * What an empty machine with `--bootstrap` does. Nobody has named the founders: the machines are whoever is behind the
 * names of `--join`, and each may see other addresses, since DNS changes and is cached.
 *
 * So a machine that has an answer from all that it sees, itself included, tells the others its view: a digest of their
 * registrations. The lowest of them founds, if all have the same view. A view only grows, since a machine that waits is
 * still asked after it has left DNS. Two founders whose views have a machine in common thus have the same view, and are
 * one. Views without any machine in common need name servers that disagree; `--bootstrap-expect` guards against that.
 */
import { createHash } from 'node:crypto';
import { isIP } from 'node:net';
import { type BootstrapConfig, FIRST_VOTERS } from '../config/bootstrap-flags.js';
import type { Config } from '../config/config.js';
import { hostOf } from '../net/address-kinds.js';
import { type Destination, describe, destinationsOf, dialTo } from '../net/addresses.js';
import type { Dial } from '../net/dial.js';
import { type Answer, survey } from '../peers/discovery.js';
import {
  type FoundingRule,
  foundWith,
  planByAnswers,
  type WaitPlan,
  waitFor,
  waitForAnswers,
} from './founding-plan.js';
import type { StartPlan } from './start-plan.js';

/** A machine that has left DNS and is silent for so long is gone. */
const FORGET_AFTER_MS = 30_000;

export interface OpenFoundingDeps {
  /** The machines behind a URL. Rejects if they are not known. */
  readonly lookUp: (url: string) => Promise<readonly Destination[]>;
  readonly ask: (destination: Destination) => Promise<Answer>;
}

export function openFoundingDeps(dial: Dial): OpenFoundingDeps {
  return {
    lookUp: (url) => destinationsOf(url, dial),
    ask: async (destination) => (await survey([destination.url], dialTo(destination, dial)))[0] as Answer,
  };
}

/** A machine that waits to found a cluster. */
interface Candidate {
  readonly registration: string;
  readonly peerUrl: string;
  readonly view: string | undefined;
}

export class OpenFounding implements FoundingRule {
  readonly intervalMs = 200;
  view: string | undefined;
  readonly #deps: OpenFoundingDeps;
  readonly #config: Config;
  readonly #expect: number | undefined;
  /** Those that have answered, by their description. */
  readonly #seen = new Map<string, { readonly destination: Destination; readonly atMs: number }>();

  constructor(deps: OpenFoundingDeps, config: Config, { expect }: BootstrapConfig) {
    this.#deps = deps;
    this.#config = config;
    this.#expect = expect;
  }

  async plan(registration: string): Promise<StartPlan | WaitPlan> {
    const answers = await this.#askAll();
    const joining = planByAnswers(this.#config, registration, answers);
    if (joining !== null) return joining;
    const missing = answers.filter((answer) => 'cause' in answer);
    return missing.length > 0 ? waitForAnswers(missing) : this.#agree(registration, candidatesIn(answers));
  }

  #agree(registration: string, candidates: readonly Candidate[]): StartPlan | WaitPlan {
    const { join, advertisePeerUrls } = this.#config;
    if (!candidates.some((candidate) => candidate.registration === registration)) {
      return waitFor(`no machine knows a cluster, and ${join.join(', ')} does not lead to this machine yet`);
    }
    const view = createHash('sha256')
      .update(candidates.map((candidate) => candidate.registration).join())
      .digest('hex')
      .slice(0, 16);
    this.view = view;
    if (candidates.length < (this.#expect ?? 1)) {
      return waitFor(`${candidates.length} of the ${this.#expect} machines that are expected have answered`);
    }
    const [first, ...others] = candidates as [Candidate, ...Candidate[]];
    if (first.registration !== registration) {
      return waitFor(`all machines have answered, and ${first.peerUrl} founds the cluster`);
    }
    const differing = others.filter((other) => other.view !== view).map(({ peerUrl }) => peerUrl);
    if (differing.length > 0) {
      return waitFor(`a cluster is founded only when these see the same machines as this one: ${differing.join(', ')}`);
    }
    const twin = candidates.find(({ peerUrl }, at) => candidates.findIndex((one) => one.peerUrl === peerUrl) < at);
    if (twin !== undefined) return waitFor(`several machines advertise ${twin.peerUrl}; give each its own peer URL`);
    const voters = this.#expect ?? (candidates.length < FIRST_VOTERS ? 1 : FIRST_VOTERS);
    const founders = others
      .slice(0, voters - 1)
      .map(({ peerUrl, registration }) => ({ peerUrls: [peerUrl], registration }));
    return foundWith(advertisePeerUrls, founders);
  }

  /** A name that cannot be looked up is a silent machine. */
  async #askAll(): Promise<Answer[]> {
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

/** Each once, however many addresses lead to it; in the same order on all machines. */
function candidatesIn(answers: readonly Answer[]): Candidate[] {
  const byRegistration = new Map<string, Candidate>();
  for (const answer of answers) {
    if (answer.kind !== 'none' || answer.registration === '') continue;
    const { registration, view, machine } = answer;
    byRegistration.set(registration, { registration, view, peerUrl: machine?.peerUrl ?? answer.url });
  }
  return [...byRegistration.values()].sort((one, other) => (one.registration < other.registration ? -1 : 1));
}
