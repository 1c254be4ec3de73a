/** A bank from `defineState`, on the tests' machines. */

import { randomInt } from 'node:crypto';
import { expect } from 'vitest';
import { defineState, type ReplicaOptions, startReplica } from '../src/index.js';
import { type Machine, PATIENCE } from './machines.js';

export const bank = defineState({
  initial: { account: { balance: 0 } },
  commands: {
    /** The fee is the version. */
    deposit({ account }, amount: number, { version }) {
      if (amount < 0) throw Object.assign(new RangeError('the amount is negative'), { code: 'NEGATIVE' });
      account.balance += amount - version;
      return account;
    },
    /** Each member gets another number. */
    gamble: ({ account }) => (account.balance = randomInt(2 ** 40)),
  },
});

export type Bank = Awaited<ReturnType<typeof startBank>>;
type Options = Partial<Omit<ReplicaOptions, 'state'>> & { state?: typeof bank };

/** Members are compared every two seconds, and a pause of the machine replaces no voter. */
export const BRISK = {
  heartbeatIntervalMs: 20,
  electionTimeoutMs: 2000,
  policy: { failoverAfterMs: 60_000, stabilizationTimeMs: 200, standbySyncIntervalMs: 500 },
};
export const PATIENT = { timeoutMs: PATIENCE.timeout };

export async function startBank(machine: Machine, options: Options = {}) {
  const replica = await startReplica({ ...machine.options, ...BRISK, state: bank, ...options });
  // So that it is stopped after the test.
  Object.assign(machine, { replica });
  await replica.ready(PATIENT);
  return replica;
}

export function startBanks<const All extends readonly Machine[]>(all: All, options: Options = {}) {
  return Promise.all(all.map((machine) => startBank(machine, options))) as Promise<{
    -readonly [At in keyof All]: Bank;
  }>;
}

export const balanceAt = (replica: Bank) => replica.read(({ account }) => account.balance, PATIENT);

export async function leaderOf(all: readonly Bank[]): Promise<Bank> {
  let leader: Bank | undefined;
  await expect.poll(() => (leader = all.find((replica) => replica.status().isLeader)), PATIENCE).toBeDefined();
  return leader as Bank;
}
