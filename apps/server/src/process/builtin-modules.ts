/**
 * Node has compiled code for its own modules, which V8 rejects once a flag has changed. So those that every start needs are
 * loaded before the flags are set. A module that is missing here only takes longer.
 */
const NEEDED = [
  'assert/strict',
  'child_process',
  'crypto',
  'dgram',
  'dns/promises',
  'fs/promises',
  'http',
  'http2',
  'https',
  'perf_hooks',
  'readline',
  'timers/promises',
  'worker_threads',
];

export function loadBuiltinModules(): void {
  // An import would also run each module's getters, and load what is behind them.
  for (const name of NEEDED) process.getBuiltinModule(name);
}
