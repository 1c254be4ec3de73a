/** What the messages of `@understudy/cluster` tell an operator to do, with the server's flags and commands. */
import type { Advice } from '@understudy/cluster/internal/machine';
import type { Config } from './config.js';

export const ADVICE: Advice = {
  join: 'to let this machine join them, stop it and start it with an empty data directory and --join',
  joinSuccessor: (url) =>
    `To join the new cluster, move the data directory away, and start with --join=${url} in place of --initial-cluster or --bootstrap-expect`,
  chooseCluster:
    'if the address is outdated, start the other members of this cluster. Otherwise decide which of the two has the data to keep, and start the machines of the other with empty data directories and --join; if the one that you keep has no quorum, run "ctl recover" on its member first',
  twoClusters:
    'the machines of --join are two clusters, which share no data; keep one, and start the machines of the other with empty data directories',
  unite:
    'To make them one, choose the cluster to keep, and stop all machines of the others. Move their data directories away, and start them with --join=URL of a kept member, in place of --initial-cluster or --bootstrap-expect. Then set the number of voters with "ctl policy set activeSize=NUMBER". If the clusters should stay separate, remove that address from the flags.',
  copy: (url, wasRecovered) => {
    // The flag works only once for a directory.
    const force = wasRecovered ? 'run "ctl recover" on the directory' : 'start once with --force-new-cluster';
    return `For an independent copy, ${force}. For a new member, start with an empty data directory and --join=${url}`;
  },
  movedMember: (url, memberId, newUrls) =>
    `If the member has moved, start it with --join=${url}, or run "ctl member update ${memberId} --peer-urls=${newUrls.join()}"`,
  movedStandby:
    'To stand by at this address, add --join=URL of a member. For an independent cluster, use an empty data directory: a standby has no keys',
  notAdmitted:
    'it connects only to machines that its flags name, and has no leader. If the member has moved, give --join the present addresses of the others. For an independent copy, run "ctl recover" on the directory',
  noLeader: (hasDynamicAddresses) =>
    hasDynamicAddresses
      ? 'More than half of the voters must run, with their data: scale up again if they were scaled away. Only if that data is lost for ever, run "ctl recover" on a member that has its own'
      : 'Start the other voters. If they were replaced while this member was away, start it with --join=URL of a present member, in place of --initial-cluster or --bootstrap-expect. If most voters have lost their data, "ctl status" says how to recover',
  recovery: '"ctl recover DATA-DIR --dry-run"',
  secret: '--cluster-secret-file',
  list: '--join and --bootstrap-expect',
  untrusted: (registration) => `give all machines one secret, or run "ctl standby approve ${registration}" as root`,
  maxClusterVersion: (version) => `--max-cluster-version=${version}`,
  resume: '"ctl resume"',
  setSize: '"ctl policy set activeSize=NUMBER"',
};

/** A machine with a cluster folder finds the others through `machines`, and has none of the flags for that. */
const FOLDER_ADVICE: Advice = {
  ...ADVICE,
  join: 'to let this machine join them, stop it and start it with an empty data directory',
  joinSuccessor: () => 'To join the new cluster, move the data directory away, and start this machine again',
  notAdmitted:
    'it has a new address, so it connects only to the listed machines, and none of them is a running member. List an address at which a member runs now under "machines", and restart this server. If all machines get new addresses, restart the others too',
  noLeader: () =>
    'Start the other voters. If they were replaced while this member was away, correct "machines", and restart this server. If most voters have lost their data, "ctl status" says how to recover',
  list: '"machines" in their cluster folder, and restart each of them',
};

export function adviceFor({ clusterDir }: Pick<Config, 'clusterDir'>): Advice {
  return clusterDir === undefined ? ADVICE : FOLDER_ADVICE;
}
