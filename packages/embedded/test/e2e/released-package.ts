// This package as an earlier release has it.
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { releasedServer, releaseOf } from '@understudy/testbed';
import { ROOT, run } from './installed.js';

/** Resolves with its folder, in which it is built once. */
export async function releasedPackage(release = releaseOf(4)): Promise<string> {
  const cwd = join(await releasedServer(release), '../../../..');
  const built = join(cwd, 'embedded-built');
  if (!existsSync(built)) {
    const libraries = ['--filter-prod=@understudy/embedded...', '--filter-prod=!@understudy/server'];
    await run(join(ROOT, 'node_modules/.bin/pnpm'), [...libraries, 'run', 'bundle'], { cwd });
    writeFileSync(built, '');
  }
  return join(cwd, 'packages/embedded');
}
