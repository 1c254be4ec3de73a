/**
 * Asks name servers, on the event loop. They are asked in their order, since a later one may know other names than the
 * first. A server that has missed its last question is still asked first, but the next one is asked soon after it.
 */
import { Resolver } from 'node:dns/promises';
import { withTimeout } from '@understudy/waiting';
import { candidatesOf, type ResolverSettings } from './system-files.js';

/** How long an answer is waited for if another one would do. */
const SHORT_WAIT_MS = 250;

/** Answers of a server that works. */
const NO_RECORDS: ReadonlySet<unknown> = new Set(['ENOTFOUND', 'ENODATA', 'EBADNAME']);

/** Asks for one type of records. */
export type Question<Found> = (resolver: Resolver, name: string) => Promise<readonly Found[]>;

/** `failed`: the server is not reachable, or has answered with an error. */
export type Answer<Found> = readonly Found[] | 'failed' | 'silent';

export class NameServers {
  readonly #unreachable = new Set<string>();

  /** The records of the first name of the search list that has some. Empty if it is certain that none has. */
  async search<Found>(
    name: string,
    questions: readonly Question<Found>[],
    settings: ResolverSettings,
  ): Promise<Answer<Found>> {
    let outcome: Answer<Found> = [];
    for (const candidate of candidatesOf(name, settings)) {
      let answer: Answer<Found> = 'silent';
      for (let round = 0; round < settings.attempts && answer === 'silent'; round++) {
        answer = await this.#askInTurn(candidate, questions, settings);
      }
      if (answer === 'failed') outcome = answer;
      else if (answer === 'silent' || answer.length > 0) return answer;
    }
    return outcome;
  }

  async #askInTurn<Found>(
    name: string,
    questions: readonly Question<Found>[],
    { servers, timeoutMs }: ResolverSettings,
  ): Promise<Answer<Found>> {
    const asked: Promise<Answer<Found>>[] = [];
    for (const server of servers) {
      const wasUnreachable = this.#unreachable.has(server);
      const asking = ask(server, name, questions, timeoutMs).then((answer) => {
        if (answer === 'silent') this.#unreachable.add(server);
        else this.#unreachable.delete(server);
        return answer;
      });
      asked.push(asking);
      const answer = await (wasUnreachable ? withTimeout(asking, SHORT_WAIT_MS, () => 'silent' as const) : asking);
      if (typeof answer !== 'string') return answer;
    }
    const answers = await Promise.all(asked);
    return answers.find((answer) => typeof answer !== 'string') ?? (answers.includes('failed') ? 'failed' : 'silent');
  }
}

/**
 * Sends all questions at once. Some servers drop those for IPv6, so the long wait ends with the first records, or if
 * the first question finds that the name does not exist.
 */
async function ask<Found>(
  server: string,
  name: string,
  questions: readonly Question<Found>[],
  timeoutMs: number,
): Promise<Answer<Found>> {
  const resolver = new Resolver({ timeout: timeoutMs, tries: 1 });
  try {
    resolver.setServers([server]);
  } catch {
    return 'failed';
  }
  let timer = setTimeout(() => resolver.cancel(), timeoutMs);
  let decided = false;
  const decide = (): void => {
    decided = true;
    clearTimeout(timer);
    timer = setTimeout(() => resolver.cancel(), SHORT_WAIT_MS);
  };
  const answers = await Promise.all(
    questions.map(async (question, at): Promise<Answer<Found>> => {
      try {
        const found = await question(resolver, name);
        decide();
        return found;
      } catch (error) {
        const { code } = error as NodeJS.ErrnoException;
        if (code === 'ENOTFOUND' && at === 0) decide();
        if (NO_RECORDS.has(code)) return [];
        return code === 'ETIMEOUT' || code === 'ECANCELLED' ? 'silent' : 'failed';
      }
    }),
  );
  clearTimeout(timer);
  const found = answers.flatMap((answer) => (typeof answer === 'string' ? [] : answer));
  return decided ? found : (answers.find((answer) => typeof answer === 'string') ?? []);
}
