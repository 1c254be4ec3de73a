// The executable: loads the bundled tool with its compiled code, and runs it.
import { join } from 'node:path';
import { codeCacheFolder, loadWithCodeCache } from '@understudy/code-cache';
import type * as Program from './main.js';

const bundle = join(import.meta.dirname, 'ctl.cjs');
const { exports, saveCode } = loadWithCodeCache<typeof Program>(bundle, codeCacheFolder(process.env));
await exports.main({ onTypicalRun: saveCode });
