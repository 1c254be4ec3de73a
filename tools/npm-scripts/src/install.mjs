// Installs the workspace's dependencies if the lockfile differs from the last installed one. A stamp in node_modules
// identifies that one, so deleting node_modules always leads to a clean install.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { runCaptured } from './captured-command.mjs';
import { npmCommand, toolCommand } from './tool-command.mjs';

const stampPath = (root) => join(root, 'node_modules', '.understudy-install');
const hasText = (path, text) => existsSync(path) && readFileSync(path, 'utf8') === text;

/** @param {string} root */
export async function installWhenNeeded(root) {
  if (hasText(stampPath(root), installStamp(root))) return;
  const args = ['install', '--frozen-lockfile', '--reporter=append-only'];
  await runCaptured('installing dependencies', ...pnpmCommand(root, args), { cwd: root });
  recordInstall(root);
}

export function recordInstall(root) {
  writeFileSync(stampPath(root), installStamp(root));
}

/** pnpm keeps a copy of that part of the lockfile which it has installed. */
export function hasWholeWorkspace(root) {
  return hasText(join(root, 'node_modules', '.pnpm', 'lock.yaml'), readFileSync(join(root, 'pnpm-lock.yaml'), 'utf8'));
}

/**
 * Identifies an installation: the lockfile, the build scripts that are allowed to run, and what prebuilt native code
 * depends on.
 *
 * @param {string} root
 */
export function installStamp(root) {
  const hash = createHash('sha256');
  for (const name of ['pnpm-lock.yaml', 'pnpm-workspace.yaml']) hash.update(readFileSync(join(root, name)));
  hash.update(`${process.platform} ${process.arch} ${process.versions.modules}`);
  return `${hash.digest('hex')}\n`;
}

/** The pnpm of an earlier install if it has the right version, which needs no network; otherwise npm fetches it. */
function pnpmCommand(root, args) {
  const { packageManager } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const installed = join(root, 'node_modules', 'pnpm', 'package.json');
  if (existsSync(installed) && `pnpm@${JSON.parse(readFileSync(installed, 'utf8')).version}` === packageManager) {
    return toolCommand(root, 'pnpm', args);
  }
  return npmCommand(['exec', '--yes', '--', packageManager, ...args]);
}
