// Prints every violation of the table of layers and exits with 1; prints one line if there is none.
import { fileURLToPath } from 'node:url';
import { LAYERS, OWNED_EXTERNALS } from './src/arrows.js';
import { checkClusterBoundary } from './src/cluster-boundary.js';
import { checkLayers } from './src/layers.js';

const root = fileURLToPath(new URL('../../', import.meta.url));
const findings = [
  ...checkLayers({ root, layers: LAYERS, ownedExternals: OWNED_EXTERNALS }),
  ...checkClusterBoundary(root),
];
for (const { file, line, rule, text } of findings) console.error(`${file}:${line} ${rule}: ${text}`);
if (findings.length > 0) {
  console.error(`\n${findings.length} finding(s). The table of arrows is tools/repo-checks/src/arrows.ts.`);
  process.exitCode = 1;
} else {
  console.log(`layers: ${LAYERS.length} packages keep to their arrows`);
}
