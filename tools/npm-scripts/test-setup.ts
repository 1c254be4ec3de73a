// Vitest runs this file before each test file.
import { failPendingExpectations, testSeed } from '@understudy/testbed';
import fc from 'fast-check';
import { afterEach } from 'vitest';

fc.configureGlobal({ seed: testSeed() });

afterEach(({ task }) => {
  if (task.result?.state === 'fail') failPendingExpectations();
});
