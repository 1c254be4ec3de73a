/** The executable: sets V8's flags, loads the bundled server with its compiled code, and runs it. */
import { fileURLToPath } from 'node:url';
import { setFlagsFromString } from 'node:v8';
import { codeCacheFolder, loadWithCodeCache } from '@understudy/code-cache';
import type * as Program from './main.js';
import { loadBuiltinModules } from './process/builtin-modules.js';
import { limitGarbage } from './process/garbage-limit.js';
import { heapFlags } from './process/heap-settings.js';
import { memoryLimitOf, processMemory } from './process/memory-limit.js';
import { onStopSignal } from './process/stop-signals.js';

loadBuiltinModules();
const memory = processMemory();
for (const flag of heapFlags(memoryLimitOf(memory), memory.options)) setFlagsFromString(flag);
limitGarbage(memory.totalBytes);

const bundle = fileURLToPath(new URL('./server.cjs', import.meta.url));
const { exports, saveCode } = loadWithCodeCache<typeof Program>(bundle, codeCacheFolder(process.env));
// Everything is closed then; a handle that was left open must not keep the process alive.
process.exit(await exports.main({ onStopSignal, onStarted: saveCode }));
