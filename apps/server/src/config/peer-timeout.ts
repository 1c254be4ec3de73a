const DEFAULT_ELECTION_TIMEOUT_MS = 1000;

/** How long to wait for another member: `atDefaultMs`, and longer in proportion if the election timeout was raised. */
export function peerTimeoutMs(
  { electionTimeoutMs }: { readonly electionTimeoutMs: number },
  atDefaultMs: number,
): number {
  return electionTimeoutMs > DEFAULT_ELECTION_TIMEOUT_MS
    ? Math.ceil((atDefaultMs * electionTimeoutMs) / DEFAULT_ELECTION_TIMEOUT_MS)
    : atDefaultMs;
}
