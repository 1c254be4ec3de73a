/** Whether the list `machines` of a cluster folder still leads to the cluster. The leader and `ctl` each check their copy. */
import { type Problem, problemOf } from './problem.js';

/** The list has hosts only, so it cannot name a machine with another scheme or port. */
const LISTABLE_URL = /^https:\/\/(.+):2380$/;

interface ListedMember {
  readonly role: string;
  readonly peerUrls: readonly string[];
}

/** The line of the folder's settings that lists these hosts. */
export function machinesLine(hosts: readonly string[]): string {
  return `machines: [${hosts.map((host) => JSON.stringify(host)).join(', ')}]`;
}

/** `isListed` gets a host as it is written in URLs. `place` says which copy of the list was checked. */
export function machineListProblems(
  members: readonly ListedMember[],
  isListed: (host: string) => boolean,
  place: string,
): Problem[] {
  const voters = members.filter(({ role }) => role === 'voter');
  const hosts = voters.flatMap(({ peerUrls: [url = ''] }) => LISTABLE_URL.exec(url)?.[1] ?? []);
  if (hosts.length === 0 || hosts.length < voters.length || 2 * hosts.filter(isListed).length > hosts.length) return [];
  const remedy = `Reinstalled machines could start an empty cluster while this one is down. Write this line into every copy of the folder; no restart is needed: \n${machinesLine(hosts.sort())}`;
  return [{ ...problemOf('machines-outdated', null, `see ${place}`), remedy }];
}
