/**
 * Runs the same tests through every way in. The tests of one way share a cluster. A test may treat a role differently
 * only by a row of `differences.ts`.
 */
import { lacks } from '@understudy/testbed';
import { afterAll, afterEach, beforeAll, beforeEach, describe } from 'vitest';
import { Api } from './api.js';
import { PROTOCOLS, type Protocol } from './protocols.js';
import { ROLES, type Role, Way } from './way.js';

/** What `npm test` runs, without TLS. CI runs all. */
const QUICK: Partial<Record<Role, Protocol>> = { leader: 'JSON', standby: 'gRPC' };

const tier = (isQuick: boolean) => ({ tags: isQuick ? [] : ['slow'] });

/** For tests that speak one protocol themselves. Every machine gets `flags`. */
export function describeWays(flags: readonly string[], define: (way: Way) => void): void {
  for (const isSecure of [false, true]) {
    for (const role of ROLES) {
      const title = `at a ${role} ${isSecure ? 'with' : 'without'} TLS`;
      describe.skipIf(isSecure && lacks('openssl'))(title, tier(!isSecure && role in QUICK), () => {
        const way = new Way(role, isSecure);
        beforeAll(() => way.start(flags));
        afterAll(() => way.end());
        define(way);
      });
    }
  }
}

/** For tests of the API, which also run over every protocol. Each begins without keys and leases. */
export function describeApis(flags: readonly string[], define: (api: Api, way: Way) => void): void {
  describeWays(flags, (way) => {
    for (const protocol of PROTOCOLS) {
      describe(`over ${protocol}`, tier(QUICK[way.role] === protocol), () => {
        const api = new Api(way, protocol);
        // Connect first: a test that encodes megabytes blocks the process beyond the deadline of the dial.
        beforeEach(() => api.call('maintenance/status', {}));
        afterEach(() => api.clear().finally(() => api.disconnect()));
        define(api, way);
      });
    }
  });
}
