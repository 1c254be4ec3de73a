/** Findings of `breakingChanges` since the last release that were reviewed and accepted, each with its reason. */
export const ACCEPTED_CHANGES: readonly RegExp[] = [];
