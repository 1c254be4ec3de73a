/** The executable: loads the bundled server with its compiled code, and runs it. It imports nothing of the server. */
import { fileURLToPath } from 'node:url';
import { codeCacheFolder, loadWithCodeCache } from './code-cache.js';
import type * as Program from './main.js';
import { onStopSignal } from './stop-signals.js';

const bundle = fileURLToPath(new URL('./server.cjs', import.meta.url));
const { exports, saveCode } = loadWithCodeCache<typeof Program>(bundle, codeCacheFolder(process.env));
// Everything is closed then; a handle that was left open must not keep the process alive.
process.exit(await exports.main({ onStopSignal, onStarted: saveCode }));
