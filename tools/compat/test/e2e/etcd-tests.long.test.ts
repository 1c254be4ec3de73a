// etcd's own end-to-end tests pass on this server, except those with a known cause.
import { lacks, sized, TARGET } from '@understudy/testbed';
import { expect, test } from 'vitest';
import { fetchEtcdTests, runEtcdTests } from '../../src/etcd-tests.js';
import { countsOf } from '../../src/test-results.js';
import { NOT_APPLICABLE } from './etcd-differences.js';

const BUILD_AND_RUN_MS = 7_200_000;

test.skipIf(lacks('go', 'unshare'))(
  "etcd's end-to-end tests",
  async ({ skip, task }) => {
    const folder = await fetchEtcdTests().catch((error: Error) => {
      console.warn(`SKIPPED: etcd's own tests, which cannot be fetched: ${error.message}`);
      return null;
    });
    if (folder === null) return skip();
    const results = await runEtcdTests(folder, TARGET, NOT_APPLICABLE, sized({ smallest: 10, full: 1 }));
    Object.assign(task.meta, countsOf(results));
    for (const [name, said] of results.failed) console.error(`${name}:\n${said}`);
    expect([...results.failed.keys()]).toEqual([]);
  },
  BUILD_AND_RUN_MS,
);
