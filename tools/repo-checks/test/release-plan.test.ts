import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { packageFolders, ROOT } from './manifests.js';

it('the changesets give all published packages one new version', () => {
  const copy = mkdtempSync(join(tmpdir(), 'release-'));
  onTestFinished(() => rmSync(copy, { recursive: true }));
  const manifests = packageFolders('packages', 'apps', 'tools', 'examples').map((path) => join(path, 'package.json'));
  for (const path of ['package.json', 'pnpm-workspace.yaml', '.changeset', ...manifests]) {
    cpSync(join(ROOT, path), join(copy, path), { recursive: true });
  }
  symlinkSync(join(ROOT, 'node_modules'), join(copy, 'node_modules'), 'junction');
  writeFileSync(join(copy, '.changeset/a-fix.md'), "---\n'@understudy/store': patch\n---\n\nA fix.\n");
  const versions = (root: string): Set<string> => {
    const all = manifests.map((path) => JSON.parse(readFileSync(join(root, path), 'utf8')));
    return new Set(all.filter((manifest) => !manifest.private).map(({ version }) => version));
  };

  execFileSync(process.execPath, [join(ROOT, 'node_modules/@changesets/cli/bin.js'), 'version'], { cwd: copy });

  expect(versions(copy).size).toBe(1);
  expect(versions(copy)).not.toEqual(versions(ROOT));
  expect(readFileSync(join(copy, 'packages/store/CHANGELOG.md'), 'utf8')).toContain('A fix.');
});
