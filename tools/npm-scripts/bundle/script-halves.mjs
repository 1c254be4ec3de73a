// Joins the chunks of a split program into two CommonJS files. The first has what every run needs, and loads the second
// when an `import()` leads there. Each chunk is in one file only, so a class or a variable exists once.
import { posix } from 'node:path';

const NAMESPACE = 'chunk';
const TABLE = 'table';

/**
 * The options of both builds. Each file has a table with a loader for each of its chunks, and the files exchange these.
 *
 * @param {import('esbuild').BuildResult} split ES modules of one entry point, all in the working folder
 * @param {{ name: string, entry: string, frequent: readonly string[] }} program `frequent` are sources that the first
 *   file has although they are imported dynamically
 */
export function scriptHalves({ metafile: { outputs }, outputFiles }, { name, entry, frequent }) {
  const chunks = Object.keys(outputs);
  const chunkOf = (source) => {
    const found = chunks.find((chunk) => outputs[chunk].entryPoint === source);
    if (found === undefined) throw new Error(`${name} does not import ${source} dynamically`);
    return found;
  };
  const early = new Set([entry, ...frequent].map(chunkOf));
  for (const chunk of early) {
    for (const { path, kind, external } of outputs[chunk].imports) {
      if (kind === 'import-statement' && !external) early.add(path);
    }
  }
  const late = new Set(chunks.filter((chunk) => !early.has(chunk)));
  const texts = new Map(chunks.map((chunk) => [chunk, outputFiles.find(({ path }) => path.endsWith(chunk)).text]));
  const second = `${name}-on-demand`;
  return [
    half(name, early, texts, {
      main: `module.exports = require('./${chunkOf(entry)}');`,
      load: `require('./${second}.cjs').link(own)[chunk]()`,
    }),
    half(second, late, texts, {
      main: `const table = require('./${TABLE}'); exports.link = (first) => { table.first = first; return table.own; };`,
      load: 'exports.first[chunk]()',
    }),
  ];
}

/** `main` is the code of the file's entry, and `load` is the expression that loads a `chunk` of the other file. */
function half(name, own, texts, { main, load }) {
  const loaders = [...own].map((chunk) => `'${chunk}': () => require('./${chunk}')`);
  const table = `const own = exports.own = { ${loaders.join(', ')} }; exports.load = (chunk) => ${load};`;
  const sources = new Map([
    ...[...texts].map(([chunk, text]) => [
      chunk,
      own.has(chunk) ? text : `module.exports = require('./${TABLE}').load('${chunk}');`,
    ]),
    [TABLE, table],
    [name, main],
  ]);
  const setup = ({ onResolve, onLoad }) => {
    onResolve({ filter: /./ }, ({ path }) => {
      const source = posix.normalize(path);
      return sources.has(source) ? { path: source, namespace: NAMESPACE } : { external: true };
    });
    onLoad({ filter: /./, namespace: NAMESPACE }, ({ path }) => ({ contents: sources.get(path) }));
  };
  return { entryPoints: { [name]: name }, plugins: [{ name: NAMESPACE, setup }] };
}
