/**
 * Asks machines for their cluster, by peer URLs or client URLs, and does not wait for unreachable ones if another has
 * answered.
 */
import { StandbyService } from '@understudy/protocol';
import type { ClusterReport } from '@understudy/state-machine';
import { type Destination, dialTo } from '../net/addresses.js';
import type { Dial } from '../net/dial.js';
import { fetchJson } from '../net/fetch-json.js';
import { type Answer, followAnswers, reportsIn, someDestinations, survey } from '../peers/discovery.js';
import type { Find } from './standby-loop.js';

/** After a report that names a leader, others may still come for so long: they may be newer. */
const GRACE_MS = 200;
const LOCATE = { timeoutMs: 2000, body: '{}', redirects: 3 } as const;
const LOCATE_PATH = StandbyService.methods.locate.http[0]?.path;

/** `clientDial` is for client ports, which may have other certificates than peer ports. */
export function searchCluster(peerDial: Dial, clientDial: Dial = peerDial): Find {
  const askOne = async (destination: Destination, onFailure: (cause: string) => void): Promise<ClusterReport[]> => {
    const { url } = destination;
    const [answer] = (await survey([url], dialTo(destination, peerDial))) as [Answer];
    const reports = await followAnswers([answer], peerDial);
    if (reports.length > 0) return reports;
    // A client port with other certificates looks unreachable.
    const mayBeClientUrl = answer.kind === 'unsure' || (answer.kind === 'silent' && clientDial !== peerDial);
    const peerUrls = mayBeClientUrl ? await locate(destination, answer.kind === 'unsure' ? peerDial : clientDial) : [];
    const answers = await survey(peerUrls, peerDial);
    for (const failed of answers.length > 0 ? answers : [answer]) {
      if (failed.kind !== 'member')
        onFailure(`${failed.url}${failed === answer ? '' : `, which ${url} names`}: ${causeIn(failed)}`);
    }
    return reportsIn(answers);
  };
  const askName = async (url: string, onFailure: (cause: string) => void): Promise<ClusterReport[]> => {
    const found = await someDestinations(url, peerDial);
    if (typeof found !== 'string') return gather(found.map((destination) => askOne(destination, onFailure)));
    onFailure(`${url}: ${found}`);
    return [];
  };
  return (urls, onFailure = () => undefined) => gather(urls.map((url) => askName(url, onFailure)));
}

function causeIn(answer: Answer): string {
  if ('cause' in answer) return answer.cause;
  return answer.kind === 'remembers'
    ? 'it is not a member, and the members that it knows do not answer'
    : 'it has no cluster';
}

/** The peer URLs that a client port names, also while authentication is enabled; empty if it names none. */
async function locate(destination: Destination, dial: Dial): Promise<string[]> {
  const answer = await fetchJson(`${destination.url}${LOCATE_PATH}`, { ...LOCATE, dial: dialTo(destination, dial) });
  const urls = (answer as { peerURLs?: unknown } | null)?.peerURLs;
  return Array.isArray(urls) ? urls.filter((peer) => typeof peer === 'string' && URL.canParse(peer)) : [];
}

function gather(asked: readonly Promise<ClusterReport[]>[]): Promise<ClusterReport[]> {
  return new Promise((resolve) => {
    const reports: ClusterReport[] = [];
    let grace: NodeJS.Timeout | undefined;
    const finish = (): void => {
      clearTimeout(grace);
      resolve([...reports]);
    };
    const take = (answered: readonly ClusterReport[]): void => {
      reports.push(...answered);
      if (answered.some(({ leaderId }) => leaderId !== '')) grace ??= setTimeout(finish, GRACE_MS);
    };
    void Promise.all(asked.map((one) => one.then(take))).then(finish);
  });
}
