// A script requires all modules of Node that any of its parts imports, which costs a short run a tenth of its time.

/** Node does not load these by itself, and each exports a plain object. */
const LAZY = [
  'child_process',
  'dns',
  'dns/promises',
  'fs/promises',
  'http2',
  'https',
  'readline',
  'stream/consumers',
  'tls',
];

/** The first lines of a script, whose `require` then loads those modules when one of their exports is used. */
export const LAZY_BUILTINS = `require = (${lazily})(require, ${JSON.stringify(LAZY)});`;

function lazily(load, names) {
  return (name) => {
    if (!names.includes(name.replace('node:', ''))) return load(name);
    let loaded;
    const exported = () => (loaded ??= load(name));
    const lazy = new Proxy(
      {},
      {
        // For a default import, the bundler asks for `__esModule` and copies the keys. It finds none, and so loads nothing.
        get: (_target, key) => (key === '__esModule' ? undefined : exported()[key]),
        // That copy has the same prototype, through which it gets the exports.
        getPrototypeOf: () => lazy,
      },
    );
    return lazy;
  };
}
