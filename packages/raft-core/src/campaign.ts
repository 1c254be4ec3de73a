/** Why a campaign began. Vote requests mark a transfer: it skips the pre-vote, and leases do not stop it. */
export const Campaign = { Transfer: 1, Election: 2, PreVote: 3 } as const;
export type Campaign = (typeof Campaign)[keyof typeof Campaign];
