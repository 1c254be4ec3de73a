/**
 * Keeps V8's compiled code of a CommonJS file from one start to the next. Node's own cache has only the code that runs
 * while a module loads, and is not written if the process is killed.
 *
 * V8 checks that cached code is of its version and flags, and trusts the rest. So a file is used only if no other user can
 * have written it, and if it has the checksums of the source and of the code. Without such a file, a start takes longer.
 */
import type { Stats } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Script } from 'node:vm';
import { crc32 } from 'node:zlib';
import { withFileBytes } from './with-file-bytes.js';

// An import would run the module's getters, and load what is behind them.
const fs = process.getBuiltinModule('node:fs');

const HEADER_BYTES = 8;
const OPEN_TO_OTHERS = 0o077;

export interface LoadedFile<Exports> {
  readonly exports: Exports;
  readonly usedCache: boolean;
  /** Saves the code of every function that has run so far, unless it is from the cache. */
  readonly saveCode: () => void;
}

interface Source {
  readonly filename: string;
  readonly text: string;
  readonly checksum: number;
}

/** Follows the variables of Node's own cache. Null if that is switched off. */
export function codeCacheFolder(env: NodeJS.ProcessEnv): string | null {
  if (env['NODE_DISABLE_COMPILE_CACHE'] !== undefined) return null;
  return join(env['NODE_COMPILE_CACHE'] || tmpdir(), `understudy-code-${process.geteuid?.() ?? 'user'}`);
}

/** Like `require`. V8 refuses `import()` in saved code, so the bundler replaces it. */
export function loadWithCodeCache<Exports>(filename: string, folder: string | null): LoadedFile<Exports> {
  const source = readSource(filename);
  const name = crc32(filename + process.version).toString(16);
  const cache = folder !== null && makePrivateFolder(folder) ? join(folder, name) : null;
  const script = (cache === null ? null : loadCode(cache, source)) ?? new Script(source.text, { filename });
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

function readSource(filename: string): Source {
  // As globals, the last three are getters, which V8 calls at each use.
  const opening = '(function (module, exports, require, __dirname, Buffer, performance, process) {';
  return withFileBytes(filename, (bytes) => {
    return { filename, text: `${opening}${bytes.toString()}\n})`, checksum: crc32(bytes, crc32(opening)) };
  });
}

/** False if it cannot be made, or if something else is in its place. */
function makePrivateFolder(folder: string): boolean {
  try {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    return isPrivate(fs.lstatSync(folder));
  } catch {
    return false;
  }
}

function isPrivate({ mode, uid }: Stats): boolean {
  // Windows has no such owners and modes, and a temporary folder for each user.
  return process.geteuid === undefined || (uid === process.geteuid() && (mode & OPEN_TO_OTHERS) === 0);
}

/**
 * Null if the file is missing, damaged, not private, or for another source. The check of the folder is not enough: whoever
 * may write to its parent can replace it at any time.
 */
function loadCode(cache: string, source: Source): Script | null {
  try {
    return withFileBytes(cache, (saved, stats) => {
      const cachedData = saved.subarray(HEADER_BYTES);
      const fits = isPrivate(stats) && headerOf(source, cachedData).equals(saved.subarray(0, HEADER_BYTES));
      return fits ? new Script(source.text, { filename: source.filename, cachedData }) : null;
    });
  } catch {
    return null;
  }
}

/**
 * Makes a new file, and so follows no link. Of processes that write at once, one succeeds. If a process reads the file
 * meanwhile, or the writer is killed, the checksum is wrong, and the file is written again.
 */
function writeCode(cache: string, source: Source, code: Buffer): void {
  const bytes = Buffer.concat([headerOf(source, code), code]);
  // An error means that another process was faster, or that the disk is full or read-only.
  fs.unlink(cache, () => fs.writeFile(cache, bytes, { flag: 'wx', mode: 0o600 }, () => undefined));
}

function headerOf(source: Source, code: Buffer): Buffer {
  const header = Buffer.alloc(HEADER_BYTES);
  header.writeUInt32LE(source.checksum, 0);
  header.writeUInt32LE(crc32(code), 4);
  return header;
}
