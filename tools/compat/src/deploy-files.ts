/** The files of `deploy/`, which tests use as they are. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));

export function deployPath(name: string): string {
  return join(ROOT, 'deploy', name);
}

export function deployText(name: string): string {
  return readFileSync(deployPath(name), 'utf8');
}
