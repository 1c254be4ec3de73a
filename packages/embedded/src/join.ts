/** The way in. It loads little, so that an app that was bundled with this package gets as far as the advice. */
import type { Cluster } from './cluster.js';
import { ClusterError } from './contracts/cluster-error.js';
import { type JoinOptions, resolveOptions } from './contracts/join-options.js';
import { memberProgram } from './link/member-program.js';

/**
 * Starts the member of this copy, and resolves when its port and data are open. It does not wait for the other copies:
 * `ready` tells when the cluster works.
 *
 * @throws ClusterError `invalid-argument`, or `cannot-start`; nothing is left running then
 */
export async function join(options: JoinOptions): Promise<Cluster> {
  checkPlatform();
  const resolved = resolveOptions(options);
  const program = memberProgram();
  const { Cluster } = await import('./cluster.js');
  return Cluster.start(program, resolved);
}

/**
 * A member is started with the app's own executable, and reached through a Unix socket. Throws ClusterError
 * `cannot-start` on a platform where that is known not to work.
 */
function checkPlatform(): void {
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
