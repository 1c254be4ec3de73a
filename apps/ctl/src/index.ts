export type { Io, Terminal } from './io.js';
export { run } from './program.js';
