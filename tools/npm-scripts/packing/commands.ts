/** Packs the server and ctl as one tarball, which needs neither this checkout nor another package of ours. */
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { manifestOf } from '../bundle/workspace-sources.mjs';
import { runCaptured } from '../src/captured-command.mjs';
import { ROOT } from '../src/root.mjs';
import { npmCommand } from '../src/tool-command.mjs';
import { buildWhenNeeded, COMMANDS } from '../src/turbo-build.mjs';
import { tarballOf } from './libraries.js';

/** Not the root's name: on npm that is someone else's package, which `npm update --global` would install. */
const NAME = '@understudy/commands';

/** Resolves to the path of the tarball. */
export async function packCommands(destination: string): Promise<string> {
  await buildWhenNeeded(COMMANDS);
  const { version, description, license, type, dependencies, bin } = manifestOf('.');
  const manifest = {
    name: NAME,
    version,
    description,
    license,
    type,
    engines: manifestOf('apps/server').engines,
    dependencies,
    bin: { ...bin, ctl: bin.understudyctl },
  };
  const folder = await mkdtemp(join(tmpdir(), 'understudy-commands-'));
  try {
    await writeFile(join(folder, 'package.json'), JSON.stringify(manifest, null, 2));
    for (const path of ['dist', 'LICENSE']) await cp(join(ROOT, path), join(folder, path), { recursive: true });
    await runCaptured('packing', ...npmCommand(['pack', folder, '--pack-destination', destination]), { cwd: folder });
  } finally {
    await rm(folder, { recursive: true });
  }
  return join(destination, tarballOf(manifest));
}
