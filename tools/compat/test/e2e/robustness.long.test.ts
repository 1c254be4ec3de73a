// etcd's robustness checks find nothing while processes and links fail, and they do find a proxy that lies.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expectSafe, lacks, TARGET, testSeed } from '@understudy/testbed';
import { beforeAll, beforeEach, describe, expect, test } from 'vitest';
import { lacksRoot } from '../../src/lacks-root.js';
import { buildRobustness, faultListsOf, fetchRobustness, type RoundResult, runRound } from '../../src/robustness.js';

const BUILD_MS = 1_800_000;
const ROUND = { timeout: 900_000 };
/** Of a round in which the search for a linearization does not end. */
const ATTEMPTS = 3;
/** Far below what a round reaches: a traffic that has stopped must not pass. */
const LEAST_OPERATIONS = 100;
/** The checks that a busy machine can fail. */
const MAY_BE_SLOWNESS = /^(own: recovers|harness):/;

/** Each lie, and the check that finds it. A read at the newest revision is part of the linearization. */
const LIES = [
  ['stale-read', /^etcd: linearizable/m],
  ['put-twice', /^etcd: linearizable/m],
  ['wrong-history', /^etcd: (linearizable|reads at a revision)/m],
  ['lost-event', /^etcd: watch:/m],
] as const;

const lists = faultListsOf(TARGET);
const firstSeed = countIn('ROBUSTNESS_SEED', testSeed());
const rounds = Array.from({ length: countIn('ROBUSTNESS_ROUNDS', lists.length) }, (_, at) => {
  const seed = firstSeed + at;
  return [seed, lists[(seed - 1) % lists.length] as string] as const;
});

describe.skipIf(lacks('go', 'unshare', 'ip', 'nft') || lacksRoot("etcd's robustness checks"))(
  "etcd's robustness checks",
  () => {
    let fetched = true;

    beforeAll(async () => {
      await fetchRobustness().catch((error: Error) => {
        fetched = false;
        console.warn(`SKIPPED: etcd's robustness checks, which cannot be fetched: ${error.message}`);
      });
      if (fetched) await buildRobustness();
    }, BUILD_MS);

    beforeEach(({ skip }) => skip(!fetched));

    test.for(rounds)('pass round %i: %s', ROUND, async ([seed, faults], { signal }) => {
      const { Operations, Problems, Settings, Verdict } = await decided([`-seed=${seed}`, `-faults=${faults}`], signal);
      const unsafe = (Problems ?? []).filter((problem) => !MAY_BE_SLOWNESS.test(problem));
      expectSafe(Settings, unsafe);
      expect({ Verdict, Problems }, Settings).toEqual({ Verdict: 'passed', Problems: null });
      expect(Operations).toBeGreaterThan(LEAST_OPERATIONS);
    });

    test.for(LIES)('find the lie %s', ROUND, async ([lie, check], { signal }) => {
      const folder = mkdtempSync(join(tmpdir(), 'lie-'));
      const flags = [`-plant=${lie}`, '-traffic=put', '-faults=isolate-follower', '-hold=3s', `-dir=${folder}`];
      const { Problems, Settings } = await decided(flags, signal);
      expect(Problems?.join('\n') ?? '', Settings).toMatch(check);
      rmSync(folder, { recursive: true });
    });
  },
);

async function decided(flags: readonly string[], signal: AbortSignal): Promise<RoundResult> {
  for (let attempt = 1; ; attempt++) {
    const result = await runRound(TARGET, flags, signal);
    if (result.Verdict !== 'undecided' || attempt === ATTEMPTS) return result;
    console.warn(`the search for a linearization did not end, so the round runs again: ${result.Settings}`);
  }
}

function countIn(variable: string, byDefault: number): number {
  const text = process.env[variable] ?? `${byDefault}`;
  if (/^[1-9]\d{0,8}$/.test(text)) return Number(text);
  throw new Error(`${variable} is '${text}'; it must be a whole number from 1 on`);
}
