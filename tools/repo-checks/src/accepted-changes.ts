/** Findings of `breakingChanges` since the last release that were reviewed and accepted, each with its reason. */
export const ACCEPTED_CHANGES: readonly RegExp[] = [
  // The union has the same members, which are now named types.
  /^@understudy\/client: OpResult lost /,
  // Only the server makes these: they have instances of classes that are not exported.
  /^@understudy\/server\/testing: Open(Member|Services) now requires /,
  // The class is exported only as a type, so no program can call its constructor.
  /^@understudy\/server\/testing: StandbyMode\.\(\) has other parameters$/,
];
