// Vitest runs this file before each test file.
import { statSync } from 'node:fs';
import { failPendingExpectations, testSeed } from '@understudy/testbed';
import * as fc from 'fast-check';
import { afterEach } from 'vitest';
import './src/worker-setup.js';

fc.configureGlobal({ seed: testSeed() });

// While the last `stat` was of a pipe or a socket, Node resolves no symbolic links, and loads linked packages twice.
statSync('.');

afterEach(({ task }) => {
  if (task.result?.state === 'fail') failPendingExpectations();
});
