import { lacks } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import type { Scenario } from './scenarios.js';
import { ValueCluster } from './value-cluster.js';

/** Runs the scenarios on one cluster, each with the next turn. */
export function describeValues({ tls, turn }: { tls: boolean; turn: number }, scenarios: readonly Scenario[]): void {
  describe.skipIf(tls && lacks('openssl'))(`values ${tls ? 'with' : 'without'} TLS`, { timeout: 300_000 }, () => {
    const cluster = new ValueCluster();
    let isSettled = true;
    beforeAll(() => cluster.start(tls));
    afterAll(() => cluster.end());

    for (const [index, { title, run }] of scenarios.entries()) {
      it(`turn ${turn + index}: ${title}`, async ({ skip }) => {
        skip(!isSettled, 'a failed test has left writes with an unknown outcome');
        isSettled = false;
        await run(cluster, turn + index);
        // A member repairs a wrong record from its peers, and no client would notice.
        expect(await cluster.metric('understudy_state_failed_checks_total', cluster.voters)).toBe(0);
        isSettled = true;
      });
    }
  });
}
