/** Finds the file that the member's process runs. A bundler does not take it along. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { ClusterError } from '../contracts/cluster-error.js';

/** From a file of `dist`, and from this one. */
const PLACES = ['./understudy-member.cjs', '../../dist/understudy-member.cjs'];

export function memberProgram(): string {
  // In a CommonJS bundle, `import.meta` is empty.
  const paths = URL.canParse(import.meta.url) ? PLACES.map((to) => fileURLToPath(new URL(to, import.meta.url))) : [];
  const found = paths.find((path) => existsSync(path));
  if (found !== undefined) return found;
  throw new ClusterError(
    'cannot-start',
    '@understudy/embedded starts a process from its own files, so leave it out of the bundle: --external:@understudy/embedded for esbuild, serverExternalPackages for Next.js',
  );
}
