/**
 * The parts of messages that tell an operator what to do. They name options and commands, so a host that has its own
 * replaces them. These are the texts for `startReplica`.
 */
export const DEFAULT_ADVICE = {
  /** Another cluster has replaced that of this machine. */
  join: 'to let this machine join them, stop it and start it with an empty directory',
  /** The same, for a member that does not start. A member of that cluster is at `url`. */
  joinSuccessor: (url: string): string =>
    `To join the new cluster, move the directory away, and start with ${url} in peers`,
  /** An unrelated cluster answers, and this machine may have the only copy of its own. */
  chooseCluster:
    'if the address is outdated, start the other members of this cluster. Otherwise decide which of the two has the data to keep, and start the machines of the other with empty directories',
  twoClusters:
    'the peers are two clusters, which share no data; keep one, and start the machines of the other with empty directories',
  /** Machines that were configured as one cluster have each bootstrapped their own. */
  unite:
    'To make them one, choose the cluster to keep, stop all machines of the others, and start those with empty directories. If they should stay separate, remove that address from peers.',
  /** The directory is a copy, and its cluster runs at `url`. */
  copy: (url: string, _wasRecovered: boolean) =>
    `For an independent copy, call recoverReplica() on the directory. For a new member, start with an empty directory and ${url} in peers`,
  movedMember: (url: string, _memberId: string, _newUrls: readonly string[]) =>
    `If the member has moved, add ${url} to peers`,
  movedStandby: 'To stand by at this address, add the URL of a member to peers',
  notAdmitted:
    'it connects only to the machines in peers, and has no leader. If the member has moved, list the present addresses of the others. For an independent copy, call recoverReplica() on the directory',
  noLeader: (_hasDynamicAddresses: boolean): string =>
    'Start the other voters. If they were replaced while this member was away, add a present member to peers. If most voters have lost their data, see recoverReplica()',
  /** Where to look if the voters are lost. */
  recovery: 'recoverReplica()',
  /** The name of the setting that has the secret. */
  secret: 'secret',
  /** The settings from which the initial members follow. */
  list: 'peers and activeSize',
  untrusted: (_registration: string): string => 'give all machines one secret',
  /** The setting that holds the cluster version back. */
  maxClusterVersion: (version: number): string => `maxClusterVersion: ${version}`,
  resume: 'setPolicy({ paused: false })',
  setSize: 'setPolicy({ activeSize })',
};

export type Advice = Readonly<typeof DEFAULT_ADVICE>;
