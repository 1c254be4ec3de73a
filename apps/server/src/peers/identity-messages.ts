/** What an operator reads if a machine and the cluster that answers do not belong together, and the ways out. Pure. */
import { ConfigError } from '@understudy/data-dir';
import type { ClusterReport } from '@understudy/state-machine';
import { type OwnCluster, relationTo } from '../identity/followed-cluster.js';

const JOIN_ADVICE = 'to let this machine join them, stop it and start it with an empty data directory and --join';
/** This machine may have the only copy of the data. */
const CHOICE_ADVICE =
  'if the address is outdated, start the other members of this cluster. Otherwise decide which of the two has the data to keep, and start the machines of the other with empty data directories and --join; if the one that you keep has no quorum, run "understudyctl recover --bump-revision 1000000000" on its member first';

export const OLDER_COPY_FOUND =
  'the cluster that answers runs on an older copy of the data, and gets no clients; if the original is gone for good, restart this machine with an empty data directory';

/** Explains what the reported cluster is to a machine that does not belong to it, and what to do. */
export function explainOther(
  own: OwnCluster,
  report: ClusterReport,
  role: 'member' | 'standby',
  advice?: string,
): string {
  const mustChoose = role === 'member' && relationTo(own, report) !== 'successor';
  return `${describeOther(own, report)}; ${advice ?? (mustChoose ? CHOICE_ADVICE : JOIN_ADVICE)}`;
}

function describeOther(own: OwnCluster, report: ClusterReport): string {
  if (relationTo(own, report) === 'successor')
    return `the members that answer are cluster ${report.clusterId}, which was recovered from cluster ${own.clusterId} without this machine`;
  if (own.clusterId === report.clusterId)
    return `cluster ${own.clusterId} was bootstrapped or restored twice, and the members that answer have another store than this machine knows`;
  return `this machine belongs to cluster ${own.clusterId}, but the members that answer are cluster ${report.clusterId}: they were bootstrapped or restored separately, or not from the same snapshot file`;
}

interface Directory {
  readonly dataDir: string;
  readonly clusterId: string;
  /** `--force-new-cluster` works only once for a directory. */
  readonly wasRecovered: boolean;
}

interface Move {
  readonly from: readonly string[];
  readonly to: readonly string[];
}

interface OtherMachine {
  readonly url: string;
  readonly reason: string;
}

export function copyRefusal(directory: Directory, { url, reason }: OtherMachine): ConfigError {
  return refusal(
    `${directory.dataDir} belongs to cluster ${directory.clusterId}, which already runs at ${url}: ${reason}, so one of the two is a copy`,
    `${waysOut(directory, url)}. If this directory has the data to keep, stop the other side first`,
  );
}

export function moveRefusal(directory: Directory, memberId: string, move: Move, url: string): ConfigError {
  return refusal(
    `${describeMove(directory.dataDir, move)}. Its cluster ${directory.clusterId} runs at ${url}, which the configuration does not name`,
    `If the member has moved, start it with --join=${url}, or run "understudyctl member update ${memberId} --peer-urls=${move.to.join()}". ${waysOut(directory, url)}`,
  );
}

export function replacedRefusal(dataDir: string, own: OwnCluster, report: ClusterReport): ConfigError {
  const finding = describeOther(own, report);
  return ConfigError.forFlag('data-dir', `${dataDir}: ${finding}; ${JOIN_ADVICE}`, { finding });
}

export function standbyMoveRefusal(dataDir: string, clusterId: string, move: Move): ConfigError {
  return refusal(
    `${describeMove(dataDir, move)}. It is from a standby of cluster ${clusterId}, and the configuration names no cluster`,
    'To stand by at this address, add --join=URL of a member. For an independent store, use an empty data directory: a standby has no keys',
  );
}

export function describeMove(subject: string, { from, to }: Move): string {
  return `${subject} was used at ${from.join()}, and this is ${to.join()}`;
}

export function explainSecondLeader({ url, reason }: OtherMachine): string {
  return `the cluster also runs at ${url} (${reason}), and each side keeps its own writes`;
}

export function explainStandBy({ url }: OtherMachine): string {
  return `this data directory is a copy from a time when its cluster had one voter, and the cluster runs at ${url}`;
}

function waysOut({ wasRecovered }: Directory, url: string): string {
  const force = wasRecovered ? 'run "understudyctl recover" on the directory' : 'start once with --force-new-cluster';
  return `For an independent copy, ${force}. For a new member, start with an empty data directory and --join=${url}`;
}

function refusal(finding: string, advice: string): ConfigError {
  return ConfigError.forFlag('data-dir', `${finding}. ${advice}`, { finding });
}
