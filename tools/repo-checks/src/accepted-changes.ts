/** Findings of `breakingChanges` since the last release that were reviewed and accepted, each with its reason. */
export const ACCEPTED_CHANGES: readonly RegExp[] = [
  // Both modes are exported as types only, so no program can call their constructors.
  /^@understudy\/server\/testing: (Peer|Standby)Mode\.\(\) /,
  // The class became an interface with the same members.
  /^@understudy\/server\/testing: StandbyMode(\.kind gained 'standby'| now requires (kind|memberId|loop|probes|joined|ended|stop))$/,
  // They are still exported, but declared in `store`, whose signatures the report does not show.
  /^@understudy\/state-machine: (readText|renameDurably|writeDurably) is gone$/,
  // It gained an optional fifth parameter. No method of an array passes five arguments to its callback.
  /^@understudy\/raft-node\/testing: NodeCore\.propose has other parameters$/,
];
