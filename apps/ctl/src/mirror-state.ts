// The file of `make-mirror --state-file`. Its lines are the mirror's name, "REVISION" or "copy REVISION", and "exact" if
// the mirror deletes extra keys.
import { access, constants, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import { badArgs, CtlError, describeError, ExitCode } from './exit-code.js';
import { visible } from './output/visible-text.js';

export interface MirrorState {
  /** `copy`: the destination may have some keys of `revision`. `follow`: it has everything up to `revision`. */
  readonly phase: 'copy' | 'follow';
  readonly revision: number;
  readonly isExact: boolean;
}

/** @throws CtlError if a file cannot be written there */
export async function checkDirectory(file: string): Promise<void> {
  try {
    await access(dirname(file), constants.W_OK);
  } catch (error) {
    throw badArgs(`--state-file: ${describeError(error)}`);
  }
}

/** Undefined if there is no file. @throws CtlError if it belongs to a mirror with another name */
export async function readState(file: string, name: string): Promise<MirrorState | undefined> {
  let text: string;
  try {
    text = await readFile(file, 'utf8');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return undefined;
    throw new CtlError(ExitCode.error, (error as Error).message);
  }
  const [kept, position = '', mode] = text.trim().split('\n');
  const revision = Number(position.replace(/^copy /, ''));
  if (kept !== name || !Number.isSafeInteger(revision) || revision <= 0) {
    const other = visible(kept?.slice(0, 200) ?? '');
    throw badArgs(`${file} belongs to another mirror: ${other}. This one is ${name}, so give another --state-file`);
  }
  return { phase: position.startsWith('copy') ? 'copy' : 'follow', revision, isExact: mode === 'exact' };
}

/** Precondition: `readState` has accepted the file, so it is absent or belongs to this mirror. */
export async function writeState(file: string, name: string, { phase, revision, isExact }: MirrorState): Promise<void> {
  if (revision === 0) return;
  const { writeFileAtomic } = await import('@understudy/store');
  const text = `${name}\n${phase === 'copy' ? 'copy ' : ''}${revision}\n${isExact ? 'exact\n' : ''}`;
  await writeFileAtomic(file, (handle) => handle.writeFile(text), { mode: 0o666, temporaryPath: `${file}.part` });
}
