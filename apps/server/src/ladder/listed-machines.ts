/**
 * A member's side of the folder's list `machines`. It calls the listed addresses that it has no connection to, so that
 * reinstalled machines there know of its cluster. Every member calls, so the calls outlast an election, a lost
 * quorum, and a leader with another list or release. The answers change nothing but the status, and nothing is logged.
 */
import type { Registrar } from '@understudy/cluster/internal/ladder';
import { formatId } from '@understudy/cluster/internal/tables';
import type { ClusterView, Problem } from '@understudy/membership';
import { machineListProblems } from '@understudy/membership/internal';
import { CALL_INTERVAL_MS, ListCalls } from '../bootstrap/list-calls.js';
import { MachineList, peerUrlAt } from '../bootstrap/machine-list.js';
import type { FeatureContext } from '../dispatch/feature.js';
import type { Ports } from './inspection/answers.js';

export interface ListedMachines {
  /** The note for a list that names no majority of these voters. */
  problemsOf(view: Pick<ClusterView, 'members'>): Problem[];
}

type Deps = Pick<FeatureContext, 'member' | 'opened' | 'tasks'> & Pick<Ports, 'peerPort'>;

/** Undefined without a cluster folder, and in a drill. */
export function callListedMachines(deps: Deps, registrar: Registrar): ListedMachines | undefined {
  const { member, tasks, peerPort } = deps;
  const { clusterDir, drill, name, join, advertisePeerUrls } = member.config;
  if (clusterDir === undefined || drill) return undefined;
  const list = new MachineList(clusterDir.file);
  const caller = { name, peerUrl: advertisePeerUrls[0] ?? '', clusterId: formatId(member.clusterId), isStandby: false };
  /** It only grows, since other copies of the folder may still have an earlier list. */
  const listedUrls = new Set(join);
  /** The peer URL of the machine that has last answered at a listed one. They differ if only one has a name. */
  const answeredBy = new Map<string, string>();

  const calls = tasks.add(new ListCalls());

  async function call(url: string): Promise<void> {
    const peerUrl = await calls.call(url, caller, peerPort.dial);
    if (peerUrl !== undefined) answeredBy.set(url, peerUrl);
  }

  tasks.every(CALL_INTERVAL_MS, () => {
    void list.refresh();
    for (const url of list.urls) listedUrls.add(url);
    const connected = connectedUrls(deps, registrar);
    for (const url of listedUrls) if (!connected.has(url)) void call(url);
  });

  const isListed = (host: string): boolean =>
    list.urls.some((url) => [url, answeredBy.get(url)].includes(peerUrlAt(host)));
  return {
    problemsOf: ({ members }) =>
      list.urls.length === 0 ? [] : machineListProblems(members, isListed, `${list.file} on ${name}`),
  };
}

/** A record alone proves nothing: its machine may have been reinstalled. Only the leader is connected to standbys. */
function connectedUrls({ member: { config, node, state }, opened }: Deps, registrar: Registrar): Set<string> {
  const members = state.members.list().filter(({ id }) => opened.transport.peerDetails(id)?.connected);
  const standbys = node.isLeader ? registrar.views(performance.now()).filter(({ connected }) => connected) : [];
  return new Set([...config.advertisePeerUrls, ...[...members, ...standbys].flatMap(({ peerUrls }) => peerUrls)]);
}
