/** The load program in `../load`, which uses etcd's Go client. It is built into a cache outside the repository. */
import { execFileSync } from 'node:child_process';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '@understudy/testbed';

const SOURCE = fileURLToPath(new URL('../load/', import.meta.url));

export const goLoadPath = (): string => join(cacheFolder('bench'), 'load');

/** False if Go is not installed; throws if the build fails. Go compiles only what has changed. */
export function buildGoLoad(): boolean {
  try {
    execFileSync('go', ['build', '-buildvcs=false', '-o', goLoadPath(), '.'], { cwd: SOURCE, stdio: 'inherit' });
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false;
    throw error;
  }
}
