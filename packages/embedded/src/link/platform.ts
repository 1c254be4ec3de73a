/** Where a member can run: it is started with the app's own executable, and reached through a Unix socket. */
import { ClusterError } from '../contracts/cluster-error.js';

/** Throws ClusterError `cannot-start` on a platform that is known not to work. */
export function checkPlatform(): void {
  if ('bun' in process.versions) refuse('Bun');
  if ('deno' in process.versions) refuse('Deno');
  if (process.platform === 'win32') refuse('Windows');
}

function refuse(platform: string): never {
  throw new ClusterError(
    'cannot-start',
    `@understudy/embedded does not run on ${platform}: use Node on Linux or macOS, or connect to a server with @understudy/client`,
  );
}
