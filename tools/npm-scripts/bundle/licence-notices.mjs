// The licences of the libraries in a bundle, which ask that their text goes along with each copy.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const NOTICES_FILE = 'THIRD-PARTY-NOTICES.txt';

const LIBRARY_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;
const LICENCE_FILE = /^(licen[cs]e|copying|copyright|notice)/i;
const RULE = '-'.repeat(80);

/**
 * The text of the notices, or null if there is no library. Throws if a library has no file with its licence.
 *
 * @param {readonly import('esbuild').Metafile[]} metafiles
 * @param {string} workingFolder that of the builds
 */
export function licenceNotices(metafiles, workingFolder) {
  const folders = metafiles
    .flatMap(({ outputs }) => Object.values(outputs))
    .flatMap(({ inputs }) => Object.entries(inputs))
    .filter(([, { bytesInOutput }]) => bytesInOutput > 0)
    .flatMap(([path]) => LIBRARY_FOLDER.exec(path)?.[0] ?? []);
  const notices = new Set([...new Set(folders)].map((folder) => noticeOf(resolve(workingFolder, folder))));
  if (notices.size === 0) return null;
  return `The files in this folder contain these libraries.\n\n${[...notices].sort().join('\n')}`;
}

function noticeOf(folder) {
  const { name, version } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const files = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  if (files.length === 0) throw new Error(`${name} cannot be bundled: ${folder} has no file with its licence`);
  const texts = files.map((file) => readFileSync(join(folder, file), 'utf8').trim());
  return `${RULE}\n${name} ${version}\n${RULE}\n\n${texts.join('\n\n')}\n`;
}
