// Kubernetes' server for custom resources keeps its objects on three voters.
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '@understudy/testbed';
import { describeProgram } from '../describe-program.js';

const folder = fileURLToPath(new URL('../../kubernetes/', import.meta.url));
const program = join(cacheFolder('kubernetes'), 'apiserver');

describeProgram(
  {
    name: 'Kubernetes API server',
    needs: ['go'],
    folder,
    fetch: [['go', 'list', '-deps', './apiserver']],
    build: [['go', 'build', '-o', program, './apiserver']],
    start: [program],
  },
  ['20 MB of one resource', 'restarts', 'creates while the leader is killed'],
);
