/**
 * Keeps V8's compiled code of a CommonJS file from one start to the next. Node's own cache needs Node 22, has only the
 * code that runs while a module loads, and is not written if the process is killed.
 *
 * V8 checks that cached code is of its version and flags, and trusts the rest. So a file is used only if no other user can
 * have written it, and if its hash fits both the source and the code. Without a usable file, a start only takes longer.
 */
import { createHash } from 'node:crypto';
import fs from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';

const HASH_BYTES = 32;
const OPEN_TO_OTHERS = 0o077;

export interface LoadedFile<Exports> {
  readonly exports: Exports;
  readonly usedCache: boolean;
  /** Saves the code of every function that has run so far, unless it is from the cache. Call it before V8's flags change. */
  readonly saveCode: () => void;
}

/** Follows the variables of Node's own cache. Null if that is switched off. */
export function codeCacheFolder(env: NodeJS.ProcessEnv): string | null {
  if (env['NODE_DISABLE_COMPILE_CACHE'] !== undefined) return null;
  return join(env['NODE_COMPILE_CACHE'] || tmpdir(), `understudy-code-${process.geteuid?.() ?? 'user'}`);
}

/** Like `require`. The file must not use `import()`. */
export function loadWithCodeCache<Exports>(filename: string, folder: string | null): LoadedFile<Exports> {
  // As globals, the last three are getters, which V8 calls at each use.
  const parameters = 'module, exports, require, __dirname, Buffer, performance, process';
  const source = `(function (${parameters}) {${fs.readFileSync(filename, 'utf8')}\n})`;
  const name = hashOf(filename, process.version).toString('hex', 0, 8);
  const cache = folder !== null && makePrivateFolder(folder) ? join(folder, name) : null;
  const cachedData = cache === null ? undefined : readCode(cache, source);
  const script = new Script(source, { filename, cachedData });
  const usedCache = script.cachedDataRejected === false;
  const module = { exports: {} };
  script.runInThisContext()(
    module,
    module.exports,
    createRequire(filename),
    dirname(filename),
    Buffer,
    performance,
    process,
  );
  const saveCode = (): void => {
    if (cache !== null && !usedCache) writeCode(cache, source, script.createCachedData());
  };
  return { exports: module.exports as Exports, usedCache, saveCode };
}

/** False if it cannot be made, or if something else is in its place. */
function makePrivateFolder(folder: string): boolean {
  try {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    const { mode, uid } = fs.lstatSync(folder);
    // Windows has no such owners and modes, and a temporary folder for each user.
    return process.geteuid === undefined || (uid === process.geteuid() && (mode & OPEN_TO_OTHERS) === 0);
  } catch {
    return false;
  }
}

function readCode(cache: string, source: string): Buffer | undefined {
  try {
    const saved = fs.readFileSync(cache);
    const code = saved.subarray(HASH_BYTES);
    return hashOf(source, code).equals(saved.subarray(0, HASH_BYTES)) ? code : undefined;
  } catch {
    return undefined;
  }
}

/** In place: if two processes write at once, or one is killed, the hash does not fit, and a later start writes it again. */
function writeCode(cache: string, source: string, code: Buffer): void {
  try {
    fs.writeFileSync(cache, Buffer.concat([hashOf(source, code), code]));
  } catch {
    // The disk is full or read-only.
  }
}

function hashOf(first: string, second: string | Buffer): Buffer {
  return createHash('sha256').update(first).update(second).digest();
}
