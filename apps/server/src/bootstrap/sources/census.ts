/**
 * Asks every machine that may belong to a cluster: those that the names list, those that they listed before, and the
 * members that anybody knows. It counts for how long each is neither listed nor reachable. Only observed time counts:
 * not a pause of this process, and not an outage of the name servers.
 *
 * Nothing depends on an idle machine, so it is gone as soon as it is absent. Otherwise an orchestrator that keeps
 * replacing unready copies at new addresses would put off the next generation forever.
 */
import type { Config } from '../../config/config.js';
import { addressUrl } from '../../net/addresses.js';
import type { Dial } from '../../net/dial.js';
import { type Answer, survey } from '../../peers/discovery.js';
import { UNKNOWN_MEMBERS } from '../generation.js';
import { dnsSourceDeps, lookUpAll, markIfIndirect } from './dns.js';

const UNLISTED_TIMEOUT_MS = 1000;
/** The most that one round adds to an absence. */
const MAX_STEP_MS = 5000;
const MAX_CALLERS = 256;

export class Census {
  /** See `GenerationReport`. */
  absentMs: Readonly<Record<string, number>>;
  /** The process that this machine nominates. It may start a generation at any time, whatever it has said. */
  nominee: string | null = null;
  readonly #config: Config;
  readonly #goneAfterMs: number;
  /** By URL: the machines that were idle when they last answered. */
  readonly #idle = new Map<string, { readonly processId: string; readonly atMs: number }>();
  readonly #seen = new Set<string>();
  #askedAtMs = performance.now();

  constructor(config: Config, goneAfterMs: number, absentMs: Census['absentMs']) {
    this.#config = config;
    this.#goneAfterMs = goneAfterMs;
    this.absentMs = absentMs;
  }

  addCaller(url: string): void {
    if (this.#seen.size < MAX_CALLERS) this.#seen.add(url);
  }

  /** To be called when the cluster works: its members are then known. */
  reset(): void {
    this.#seen.clear();
    this.#idle.clear();
    this.absentMs = {};
  }

  /** `memberUrls` is null if this machine has a leader, and looks only for other clusters. Never rejects. */
  async take(dial: Dial, memberUrls: readonly string[] | null): Promise<Answer[]> {
    const deps = dnsSourceDeps(dial);
    const { listed, failures } = await lookUpAll(deps, this.#config);
    const asked = listed.map(async (destination): Promise<Answer> => {
      const answer = await deps.ask(destination);
      const mark = await markIfIndirect(deps, destination, answer, this.#config);
      return { ...answer, ...mark, url: addressUrl(destination) };
    });
    const done = new Set(listed.map(addressUrl));
    const askUnlisted = async (urls: readonly string[]): Promise<Answer[]> => {
      const fresh = urls.filter((url) => !done.has(url) && done.add(url));
      return (await survey(fresh, dial, UNLISTED_TIMEOUT_MS)).map((answer) => ({ ...answer, isUnlisted: true }));
    };
    const answers = (await Promise.all([...asked, askUnlisted([...this.#seen, ...(memberUrls ?? [])])])).flat();
    if (memberUrls !== null) {
      const named = answers.flatMap(memberUrlsIn);
      answers.push(...(await askUnlisted(named)));
      for (const url of done) this.#seen.add(url);
      const members = [...memberUrls, ...named];
      this.#noteIdle(answers, members);
      this.#count(failures.length > 0 ? [] : absentIn(answers, members), answers);
    }
    return [...failures.map((failure) => ({ ...failure, isUnresolved: true })), ...answers];
  }

  #noteIdle(answers: readonly Answer[], memberUrls: readonly string[]): void {
    const nowMs = performance.now();
    for (const { url, machine, generation } of answers) {
      if (generation?.isIdle) this.#idle.set(url, { processId: generation.processId, atMs: nowMs });
      else if (machine !== undefined) this.#idle.delete(url);
    }
    for (const [url, { processId, atMs }] of this.#idle) {
      // During a long partition, it may have become a voter on the other side.
      const isOutdated = nowMs - atMs > this.#goneAfterMs;
      if (isOutdated || processId === this.nominee || memberUrls.includes(url)) this.#idle.delete(url);
    }
  }

  /** The counts of other machines are taken over, since no process may live long enough while the cluster is down. */
  #count(absent: readonly string[], answers: readonly Answer[]): void {
    const stepMs = Math.min(MAX_STEP_MS, Math.floor(performance.now() - this.#askedAtMs));
    this.#askedAtMs = performance.now();
    const countOf = (url: string): number => {
      const own = this.absentMs[url];
      const others = answers.map(({ generation }) => generation?.absentMs[url] ?? 0);
      return Math.max(own === undefined ? 0 : own + stepMs, this.#idle.has(url) ? this.#goneAfterMs : 0, ...others);
    };
    this.absentMs = Object.fromEntries(absent.map((url) => [url, countOf(url)]));
  }
}

/** The members first, and then the most recent, since a report has only the first few. */
function absentIn(answers: readonly Answer[], memberUrls: readonly string[]): string[] {
  const absent = answers.filter(({ machine, isUnlisted }) => isUnlisted && machine === undefined).map(({ url }) => url);
  const members = memberUrls.length === 0 ? [UNKNOWN_MEMBERS] : absent.filter((url) => memberUrls.includes(url));
  return [...members, ...absent.filter((url) => !members.includes(url)).reverse()];
}

function memberUrlsIn(answer: Answer): readonly string[] {
  if (answer.kind === 'remembers') return answer.peerUrls;
  return answer.kind === 'member' ? answer.report.members.flatMap(({ peerUrls }) => peerUrls) : [];
}
