/**
 * A standby's search for its cluster, and for itself among the members. It asks by peer URLs or client URLs, and does
 * not wait for unreachable machines if another has answered.
 */

import type { Destination } from '../net/addresses.js';
import type { Dial } from '../net/dial.js';
import { sameUrls } from '../net/urls.js';
import { askMachine, hasCurrentAddresses } from '../peers/ask-machine.js';
import { type Answer, reportsIn, someDestinations } from '../peers/discovery.js';
import type { ClusterReport, MemberView } from '../records/member-view.js';
import type { Find } from './contracts.js';

/** After a report that names a leader, others may still come for so long: they may be newer. */
const GRACE_MS = 200;

/** `clientDial` is for client ports, which may have other certificates than peer ports. */
export function searchCluster(peerDial: Dial, clientDial: Dial = peerDial): Find {
  const askOne = async (destination: Destination, onFailure: (cause: string) => void): Promise<ClusterReport[]> => {
    const { url } = destination;
    const answers = await askMachine(destination, peerDial, clientDial);
    const usable = answers.filter((answer) => answer.kind === 'member' && hasCurrentAddresses(answer));
    for (const failed of answers.filter((answer) => !usable.includes(answer)))
      onFailure(`${failed.url}${failed.url === url ? '' : `, which ${url} names`}: ${causeIn(failed)}`);
    return reportsIn(usable);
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
  if (answer.kind === 'member') return 'it has a new address, and no leader yet';
  return answer.kind === 'remembers'
    ? 'it is not a member, and the members that it knows do not answer'
    : 'it has no cluster';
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

export interface OwnRegistration {
  readonly registration: string;
  readonly peerUrls: readonly string[];
  /** Its ids as a member before: a member that lags behind may still list one. */
  readonly formerIds: readonly string[];
}

/** Null if this machine is not a member. Its record has its registration or, if an operator added it, its peer URLs. */
export function findOwnRecord({ members }: ClusterReport, own: OwnRegistration): MemberView | null {
  const candidates = members.filter(({ id, directoryId }) => directoryId === '' && !own.formerIds.includes(id));
  return (
    candidates.find(({ registration }) => registration === own.registration) ??
    candidates.find(({ registration, peerUrls }) => registration === '' && sameUrls(peerUrls, own.peerUrls)) ??
    null
  );
}
