// An empty project into which npm installs the tarballs of this package and of those that it needs, as a user would.
import { execFile } from 'node:child_process';
import { cpSync, mkdtempSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';

export const ROOT = fileURLToPath(new URL('../../../../', import.meta.url));
export const run = promisify(execFile);

function folderOf(name: string): string {
  return join(ROOT, name === '@understudy/server' ? 'apps' : 'packages', name.slice('@understudy/'.length));
}

/** Resolves with the folder, which also has the programs of `fixtures`. The packages must be built. */
export async function install(...others: readonly string[]): Promise<string> {
  const cwd = mkdtempSync(join(tmpdir(), 'understudy-app-'));
  const names = new Set(['@understudy/embedded']);
  for (const name of names) {
    const { dependencies = {} } = JSON.parse(readFileSync(join(folderOf(name), 'package.json'), 'utf8'));
    for (const needed of Object.keys(dependencies)) if (needed.startsWith('@understudy/')) names.add(needed);
  }
  const filters = [...names].map((name) => `--filter=${name}`);
  const pack = [...filters, 'pack', '--config.ignore-scripts=true', '--pack-destination', cwd];
  await run(join(ROOT, 'node_modules/.bin/pnpm'), pack, { cwd: ROOT });
  const tarballs = readdirSync(cwd).map((file) => `./${file}`);
  writeFileSync(join(cwd, 'package.json'), '{ "private": true, "type": "module" }');
  await run('npm', ['install', '--no-audit', '--no-fund', ...tarballs, ...others], { cwd });
  cpSync(new URL('../fixtures', import.meta.url), cwd, { recursive: true });
  return cwd;
}
