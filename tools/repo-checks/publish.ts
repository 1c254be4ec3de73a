// Packs every publishable package like `pnpm publish` and checks the result with publint, attw, checks of our own, and
// a common installation. Exits with 1 if a check fails.
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { apiEntries, checkApi } from './src/api-report.js';
import { checkInstalled } from './src/installed-packages.js';
import { checkTarball, type PackedPackage, packPackage, publishablePackages, run } from './src/tarball.js';

const root = fileURLToPath(new URL('../../', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'understudy-publish-'));
const AT_A_TIME = 2;
let complaints = 0;

function report(what: string, findings: readonly string[]): void {
  complaints += findings.length;
  console.log(`${findings.length === 0 ? '✔' : '✘'} ${what}`);
  for (const finding of findings) console.log(`  ${finding.replaceAll('\n', '\n  ')}`);
}

try {
  await run(process.execPath, [join(root, 'tools/npm-scripts/bootstrap.mjs'), 'build'], root);
  report(
    'public interfaces as reported in api/',
    publishablePackages(root)
      .flatMap(apiEntries)
      .flatMap((entry) => checkApi(entry, false)),
  );
  const packages: PackedPackage[] = [];
  const waiting = publishablePackages(root);
  const work = async (): Promise<void> => {
    for (let path = waiting.shift(); path !== undefined; path = waiting.shift()) {
      const packed = await packPackage(root, path, folder);
      report(`${packed.name} (${Math.ceil(packed.sizeBytes / 1024)} KiB)`, await checkTarball(root, packed));
      packages.push(packed);
    }
  };
  await Promise.all(Array.from({ length: AT_A_TIME }, work));
  report('all of them installed in an empty project', checkInstalled(root, packages, join(folder, 'stranger')));
} finally {
  rmSync(folder, { recursive: true, force: true });
}
if (complaints > 0) process.exitCode = 1;
