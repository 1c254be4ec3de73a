// Kubernetes' own storage tests pass on this server, except those with a known cause.
import { lacks, TARGET } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { type EndpointRole, fetchKubernetes, runKubernetesTests } from '../../src/kubernetes-tests.js';
import { countsOf } from '../../src/test-results.js';
import { KNOWN_FAILURES } from './known-failures.js';

const BUILD_AND_RUN_MS = 5_400_000;
const ENDPOINTS: readonly EndpointRole[] = TARGET === 'etcd' ? ['member'] : ['member', 'standby'];

test.skipIf(lacks('go')).for(ENDPOINTS)(
  "Kubernetes' storage tests at a %s",
  { timeout: BUILD_AND_RUN_MS },
  async (endpoint, { skip, task }) => {
    const copy = await fetchKubernetes().catch((error: Error) => {
      console.warn(`SKIPPED: Kubernetes' storage tests, which cannot be fetched: ${error.message}`);
      return null;
    });
    if (copy === null) return skip();
    const results = await runKubernetesTests(copy, TARGET, endpoint);
    // The table of counts compares with etcd, so a test that passes counts once.
    Object.assign(task.meta, countsOf(endpoint === 'member' ? results : { ...results, passed: new Set() }));
    const { failed } = results;
    for (const [name, said] of failed) if (!KNOWN_FAILURES.has(name)) console.error(`${name}:\n${said}`);
    expect([...failed.keys()].sort()).toEqual([...KNOWN_FAILURES.keys()].sort());
  },
);
