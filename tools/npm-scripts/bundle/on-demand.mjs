// Keeps the libraries that a CommonJS bundle loads by `import()` out of it, so that a start does not read them. They
// share a second bundle, `on-demand.cjs`, since two of them may need the same instance of a third.
import { isBuiltin } from 'node:module';

const NAME = 'on-demand';

/**
 * Two plugins: `first` for the bundle that imports, and then `second` for a build of `entryPoints`.
 *
 * @param {readonly string[]} external the packages that stay outside both bundles
 */
export function onDemandLibraries(external) {
  /** By specifier, the folder of a file that imports it. */
  const importers = new Map();
  const inNamespace = { filter: /./, namespace: NAME };

  const first = ({ onResolve, onLoad, resolve }) => {
    onResolve(inNamespace, () => ({ external: true }));
    onResolve({ filter: /^[^./]/ }, async ({ path, kind, resolveDir }) => {
      if (kind !== 'dynamic-import' || isBuiltin(path) || external.includes(path)) return undefined;
      // A library may try to import an optional peer that is not installed.
      const { errors } = await resolve(path, { kind: 'import-statement', resolveDir });
      if (errors.length > 0) return undefined;
      importers.set(path, resolveDir);
      return { path, namespace: NAME };
    });
    // If a module exports `then`, its `import()` resolves with the result of that.
    onLoad(inNamespace, ({ path }) => ({
      contents: `export const then = (...handlers) => require('./${NAME}.cjs')['${path}']().then(...handlers);`,
    }));
  };

  const second = ({ onResolve, onLoad, resolve }) => {
    onResolve(inNamespace, ({ path }) => resolve(path, { kind: 'dynamic-import', resolveDir: importers.get(path) }));
    onResolve({ filter: new RegExp(`^${NAME}$`) }, ({ path }) => ({ path, namespace: NAME }));
    onLoad(inNamespace, () => {
      const loaders = [...importers.keys()].sort().map((path) => `exports['${path}'] = () => import('${path}');`);
      return { contents: loaders.join('\n') };
    });
  };

  return { first: { name: NAME, setup: first }, second: { name: NAME, setup: second }, entryPoints: { [NAME]: NAME } };
}
