/** The built files of the console. They are read when the first browser asks, and then kept. */
import { createHash } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { gzip } from 'node:zlib';

const TYPES = {
  'index.html': 'text/html; charset=utf-8',
  'console.js': 'text/javascript; charset=utf-8',
  'console.css': 'text/css; charset=utf-8',
  'icon.svg': 'image/svg+xml',
} as const;

export interface PageFile {
  readonly type: string;
  readonly bytes: Buffer;
  readonly gzipped: Buffer;
  readonly etag: string;
}

export type PageFiles = ReadonlyMap<string, PageFile>;

/** Null if there are none: the server runs from its sources, or was bundled into another program. */
export async function readPageFiles(beside: string = import.meta.dirname): Promise<PageFiles | null> {
  // The package's program is one folder below its library.
  for (const folder of [join(beside, 'console'), join(beside, '..', 'console')]) {
    try {
      const files = Object.entries(TYPES).map(async ([name, type]) => {
        return [name, await pageFile(join(folder, name), type)] as const;
      });
      return new Map(await Promise.all(files));
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ENOENT') throw error;
    }
  }
  return null;
}

async function pageFile(path: string, type: string): Promise<PageFile> {
  const bytes = await readFile(path);
  const etag = `W/"${createHash('sha256').update(bytes).digest('base64url').slice(0, 22)}"`;
  return { type, bytes, etag, gzipped: await promisify(gzip)(bytes, { level: 9 }) };
}
