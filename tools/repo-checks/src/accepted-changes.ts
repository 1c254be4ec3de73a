/** Findings of `breakingChanges` since the last release that were reviewed and accepted, each with its reason. */
export const ACCEPTED_CHANGES: readonly RegExp[] = [
  // The new parameter is optional, and a constructor cannot be passed to `map`.
  /^@understudy\/rpc-server: Http2Forwarding\.\(\) has other parameters$/,
];
