/** Asks every machine that may belong to a cluster: those that the names list, and those that are known otherwise. */

import { type Answer, type Dial, survey } from '@understudy/cluster/internal/peers';
import { withTimeout } from '@understudy/waiting';
import { addressUrl, dnsSourceDeps, lookUpAll, markIfIndirect } from '../bootstrap/sources/dns.js';
import type { Config } from '../config/config.js';
import { memberUrlsIn } from './census.js';
import { GENERATION_HEADER, generationIn, type Sighting } from './report.js';

const UNLISTED_TIMEOUT_MS = 1000;
const HURRIED_LOOKUP_MS = 2000;

interface SurveyOptions {
  /** Asked even if the names do not list them. */
  readonly knownUrls: readonly string[];
  /** Whether to ask the members that the answers name, too. */
  readonly followsAnswers: boolean;
  /** Whether slow name servers count as failed. */
  readonly isHurried: boolean;
}

/** Never rejects. */
export async function surveyCopies(dial: Dial, config: Config, options: SurveyOptions): Promise<Sighting[]> {
  const deps = dnsSourceDeps(dial);
  const lookUp = (url: string) =>
    withTimeout(deps.lookUp(url), options.isHurried ? HURRIED_LOOKUP_MS : undefined, () => {
      throw new Error(`the name servers have not answered for ${url}`);
    });
  const { listed, failures } = await lookUpAll({ ...deps, lookUp }, config);
  const asked = listed.map(async (destination): Promise<Answer> => {
    const answer = await deps.ask(destination);
    return { ...answer, ...(await markIfIndirect(deps, destination, answer, config)), url: addressUrl(destination) };
  });
  const done = new Set(listed.map(addressUrl));
  const askUnlisted = async (urls: readonly string[]): Promise<Sighting[]> => {
    const fresh = urls.filter((url) => !done.has(url) && done.add(url));
    return (await survey(fresh, dial, UNLISTED_TIMEOUT_MS)).map((answer) => ({ ...answer, isUnlisted: true }));
  };
  const answers = (await Promise.all([...asked, askUnlisted(options.knownUrls)])).flat();
  if (options.followsAnswers) answers.push(...(await askUnlisted(answers.flatMap(memberUrlsIn))));
  return [
    ...failures.map((failure) => ({ ...failure, isUnresolved: true })),
    ...answers.map((answer) => ({ ...answer, generation: generationIn(answer.headers?.[GENERATION_HEADER]) })),
  ];
}
