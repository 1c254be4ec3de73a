/** Packs the server and ctl as one tarball, which installs without this checkout and without a registry. */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { cp, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createRequire } from 'node:module';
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
    bundleDependencies: Object.keys(dependencies),
    bin: { ...bin, ctl: bin.understudyctl },
  };
  const folder = await mkdtemp(join(tmpdir(), 'understudy-commands-'));
  try {
    await writeFile(join(folder, 'package.json'), JSON.stringify(manifest, null, 2));
    for (const path of ['dist', 'LICENSE']) await cp(join(ROOT, path), join(folder, path), { recursive: true });
    for (const [name, source] of installedDependencies(ROOT)) {
      const filter = (path: string): boolean => path !== join(source, 'node_modules');
      await cp(source, join(folder, 'node_modules', name), { recursive: true, filter });
    }
    await runCaptured('packing', ...npmCommand(['pack', folder, '--pack-destination', destination]), { cwd: folder });
  } finally {
    await rm(folder, { recursive: true });
  }
  return join(destination, tarballOf(manifest));
}

/** The folders of all packages that the one in `folder` needs, by name. They have the versions of the lockfile. */
function installedDependencies(folder: string, found = new Map<string, string>()): Map<string, string> {
  const manifest = join(folder, 'package.json');
  for (const name of Object.keys(JSON.parse(readFileSync(manifest, 'utf8')).dependencies ?? {})) {
    // With a slash, a name such as `buffer` does not mean Node's own module.
    const places = createRequire(manifest).resolve.paths(`${name}/`) ?? [];
    const place = places.map((modules) => join(modules, name)).find((path) => existsSync(path));
    if (place === undefined) throw new Error(`${name}, which ${folder} needs, is not installed`);
    const source = realpathSync(place);
    if (found.get(name) === source) continue;
    if (found.has(name)) throw new Error(`the commands need two versions of ${name}, but the tarball has room for one`);
    installedDependencies(source, found.set(name, source));
  }
  return found;
}
