/**
 * Builds the image of `deploy/container` without an engine and without a registry of images. In place of Node's image, the
 * first stage runs on one that is made of this machine's Node, npm and a few tools.
 */
import { execFile } from 'node:child_process';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { ROOT } from './deploy-files.js';

export interface Image {
  /** The folder with its files. */
  readonly root: string;
  readonly config: {
    readonly User: string;
    readonly Env: readonly string[];
    readonly Entrypoint: readonly string[];
    readonly WorkingDir: string;
  };
}

/** Copies Node ($2), npm and the tools that the Dockerfile uses to the folder $1, with npm's way to its registry. */
const MAKE_BASE = `
  install -D "$2" "$1/usr/local/bin/node"
  tools=$(for name in bash cp env find grep install ldd ln rm; do command -v $name; done)
  # Like Node's own image, the base has the system's libraries, even if a compiler has brought others.
  export LD_LIBRARY_PATH=/lib/$(uname -m)-linux-gnu
  for file in /bin/sh /bin/bash $tools $(ldd "$2" $tools | grep -o '/[^ ]* ('| tr -d '(' | sort -u); do install -D $file "$1$file"; done
  cp -r "$(dirname "$(readlink -f "$(command -v npm)")")/.." "$1/npm"
  ln -s /npm/bin/npm-cli.js "$1/usr/local/bin/npm"
  mkdir "$1/tmp" "$1/root"
  echo "registry=$(npm config get registry)" > "$1/root/.npmrc"
  cafile=$(npm config get cafile)
  if [ -f "$cafile" ]; then cp "$cafile" "$1/root/ca.crt"; echo cafile=/root/ca.crt >> "$1/root/.npmrc"; fi
`;

async function run(command: string, ...args: string[]): Promise<string> {
  return (await promisify(execFile)(command, args)).stdout.trim();
}

/** Everything is kept in `directory`. Needs root, and the `dist` of `checkout`. */
export async function buildImage(directory: string, checkout = ROOT): Promise<Image> {
  const at = (name: string): string => join(directory, name);
  const buildah = (...args: string[]): Promise<string> =>
    run('buildah', `--root=${at('store')}`, `--runroot=${at('run')}`, '--storage-driver=vfs', ...args);

  const base = await buildah('from', 'scratch');
  await run('sh', '-ec', MAKE_BASE, 'sh', await buildah('mount', base), process.execPath);
  await buildah('config', '--env=PATH=/usr/local/bin:/usr/bin:/bin', '--env=HOME=/root', base);
  await buildah('commit', '--rm', base, 'localhost/node');

  await pack(checkout, at('package'), at('context'));
  const flags = ['--isolation=chroot', '--pull-never', '--build-arg=NODE_IMAGE=localhost/node', '--tag=understudy'];
  await buildah('build', ...flags, `--file=${join(checkout, 'deploy/container/Dockerfile')}`, at('context'));

  const { OCIv1 } = JSON.parse(await buildah('inspect', '--type=image', 'localhost/understudy'));
  const container = await buildah('from', '--pull-never', 'localhost/understudy');
  return { root: await buildah('mount', container), config: OCIv1.config };
}

/** Packs a copy without scripts: they would write `dist` again, while other tests run it. */
async function pack(checkout: string, copy: string, destination: string): Promise<void> {
  const manifest = JSON.parse(await readFile(join(checkout, 'package.json'), 'utf8')) as { files: string[] };
  for (const name of manifest.files) await cp(join(checkout, name), join(copy, name), { recursive: true });
  await writeFile(join(copy, 'package.json'), JSON.stringify({ ...manifest, scripts: {} }));
  await mkdir(destination);
  await run('npm', 'pack', '--no-update-notifier', `--pack-destination=${destination}`, copy);
}
