// How the server, its console, ctl and `embedded` are bundled, for their packages and for the root alike.
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { dirname, join, parse, relative } from 'node:path';
import { build } from 'esbuild';
import { SYNTAX } from '../src/node-version.mjs';
import { ROOT } from '../src/root.mjs';
import { LAZY_BUILTINS } from './lazy-builtins.mjs';
import { licenceNotices, NOTICES_FILE } from './licence-notices.mjs';
import { lineMap } from './line-map.mjs';
import { onDemandLibraries } from './on-demand.mjs';
import { removeFiles } from './remove-files.mjs';
import { scriptHalves } from './script-halves.mjs';
import { workspaceSources } from './workspace-sources.mjs';

/** For CommonJS libraries that load Node's modules. */
const REQUIRE = "import { createRequire as requireOf } from 'node:module'; const require = requireOf(import.meta.url);";
const IMPORT_META_URL = "const importMetaUrl = require('node:url').pathToFileURL(__filename).href;";

/** One CommonJS file, since V8 can save the compiled code of a script at any time: packages/code-cache. */
const SCRIPT = {
  format: 'cjs',
  outExtension: { '.js': '.cjs' },
  // V8 refuses `import()` in a script from saved code. This makes it a `require`, which loads ES modules too.
  supported: { 'dynamic-import': false },
  define: { 'import.meta.dirname': '__dirname' },
  // Its text stays in memory.
  minifyWhitespace: true,
  lineLimit: 200,
  sourcemap: 'linked',
  sourcesContent: false,
};

function compile(external, { plugins = [], ...options }) {
  return build({
    absWorkingDir: ROOT,
    // Nothing is written there, but source maps get their paths from it.
    outdir: ROOT,
    write: false,
    metafile: true,
    bundle: true,
    platform: 'node',
    target: SYNTAX,
    external,
    plugins: [workspaceSources(external), ...plugins],
    logLevel: 'warning',
    ...options,
  });
}

/** ES modules that share their code. */
export async function modules(entryPoints, external) {
  return [await compile(external, { entryPoints, format: 'esm', splitting: true, banner: { js: REQUIRE } })];
}

/** A script with a source map, and beside it the libraries that it loads on demand. */
export async function script(entryPoints, external) {
  const onDemand = onDemandLibraries(external);
  return [
    await compile(external, { ...SCRIPT, entryPoints, plugins: [onDemand.first] }),
    await compile(external, { ...SCRIPT, entryPoints: onDemand.entryPoints, plugins: [onDemand.second] }),
  ];
}

/** Like `script`, for a program that never loads those libraries. */
export async function scriptAlone(entryPoints, external) {
  return [await compile(external, { ...SCRIPT, entryPoints, plugins: [onDemandLibraries(external).first] })];
}

/**
 * The script `name`, and beside it all that it loads on demand, except the sources in `frequent`. Unlike with `script`,
 * that includes its own modules. It has no source map. Paths are from the root.
 */
export async function splitScript({ name, entry, frequent }, external) {
  const split = await compile(external, { entryPoints: { [name]: entry }, format: 'esm', splitting: true });
  const [first, second] = scriptHalves(split, { name, entry, frequent });
  const halves = [
    { ...first, banner: { js: `'use strict'; ${LAZY_BUILTINS}` } },
    { ...second, banner: { js: "'use strict';" } },
  ];
  const results = await Promise.all(halves.map((half) => compile([], { ...SCRIPT, sourcemap: false, ...half })));
  // The first build knows the libraries, for their licences.
  return [{ metafile: split.metafile, outputFiles: results.flatMap(({ outputFiles }) => outputFiles) }];
}

/**
 * A library as an ES module, and as CommonJS for loaders such as Jest's. Our own packages are inside the latter. Both
 * import the file `prelude`, which stays as it is.
 */
export function dualLibrary(entryPoints, external, prelude) {
  const thirdParty = external.filter((name) => !name.startsWith('@understudy/'));
  return Promise.all([
    compile(external, { entryPoints, format: 'esm', splitting: true, banner: { js: `import '${prelude}';` } }),
    compile(thirdParty, {
      entryPoints,
      format: 'cjs',
      outExtension: { '.js': '.cjs' },
      define: { 'import.meta.url': 'importMetaUrl' },
      banner: { js: `'use strict'; require('${prelude}'); ${IMPORT_META_URL}` },
    }),
  ]);
}

/** A web page in the folder `name`: its document and icon as they are, one script and one style sheet. */
export async function page(sources, name) {
  const files = { index: 'index.html', icon: 'icon.svg', [name]: 'main.tsx' };
  const result = await compile([], {
    entryPoints: Object.entries(files).map(([out, file]) => ({ in: `${sources}/${file}`, out: `${name}/${out}` })),
    loader: { '.html': 'copy', '.svg': 'copy' },
    platform: 'browser',
    target: ['chrome123', 'firefox124', 'safari17.5'],
    // A module is fetched with an origin, which the server refuses behind a proxy that it does not know. The page could
    // not say so then.
    format: 'iife',
    banner: { js: "'use strict';" },
    minify: true,
  });
  return [result];
}

/** The files of `sources` as they are, in the folder `name`. */
export async function copies(sources, name) {
  const files = readdirSync(join(ROOT, sources)).map((file) => parse(file));
  const result = await compile([], {
    entryPoints: files.map((file) => ({ in: `${sources}/${file.base}`, out: `${name}/${file.name}` })),
    loader: Object.fromEntries(files.map(({ ext }) => [ext, 'copy'])),
  });
  return [result];
}

/** Replaces the code in `folder` by the results of the functions above, and the licences of what is in them. */
export async function writeBundles(folder, bundles) {
  const results = (await Promise.all(bundles)).flat();
  const metafiles = results.map(({ metafile }) => metafile);
  const notices = licenceNotices(metafiles, ROOT);
  removeFiles(folder, (name) => !name.endsWith('.d.ts'));
  for (const { path, text } of results.flatMap(({ outputFiles }) => outputFiles)) {
    const file = join(folder, relative(ROOT, path));
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, path.endsWith('.map') ? lineMap(text) : text, { mode: text.startsWith('#!') ? 0o755 : 0o644 });
  }
  if (notices !== null) writeFileSync(join(folder, NOTICES_FILE), notices);
}
