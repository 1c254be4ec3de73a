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
    return new Proxy(
      {},
      {
        get: (_target, key) => exported()[key],
        ownKeys: () => Object.keys(exported()),
        getOwnPropertyDescriptor: (_target, key) => ({ value: exported()[key], enumerable: true, configurable: true }),
      },
    );
  };
}
