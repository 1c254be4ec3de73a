// The code of each library. tsup runs in the library's folder, and finds this file above it.
import { readFileSync } from 'node:fs';
import type { Options } from 'tsup';
import { entriesOf } from './tools/npm-scripts/bundle/workspace-sources.mjs';
import { SYNTAX } from './tools/npm-scripts/src/node-version.mjs';

export default {
  entry: entriesOf(JSON.parse(readFileSync('package.json', 'utf8'))),
  format: ['esm'],
  target: SYNTAX,
  // tools/npm-scripts/declarations.mjs writes the declarations of all packages.
  clean: ['!**/*.d.ts'],
} satisfies Options;
