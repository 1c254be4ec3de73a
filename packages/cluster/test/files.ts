/** Makes and reads small trees of files. */
import { mkdir, readdir, readFile, stat, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { makeScratchDirectory } from '@understudy/store';
import { onTestFinished } from 'vitest';

/** The content of each file, by its relative path. */
type Files = Record<string, string>;

/** The directory is deleted when the test ends. */
export async function directoryWith(files: Files): Promise<string> {
  const { path, remove } = await makeScratchDirectory('files');
  onTestFinished(remove);
  await addFiles(path, files);
  return path;
}

export async function addFiles(directory: string, files: Files): Promise<void> {
  for (const [name, content] of Object.entries(files)) {
    await mkdir(dirname(join(directory, name)), { recursive: true });
    await writeFile(join(directory, name), content);
  }
}

export async function filesIn(directory: string): Promise<Files> {
  const files: Files = {};
  for (const name of await readdir(directory, { recursive: true })) {
    const path = join(directory, name);
    if ((await stat(path)).isFile()) files[name] = await readFile(path, 'utf8');
  }
  return files;
}
