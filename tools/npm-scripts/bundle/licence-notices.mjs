// The licences of the libraries in a bundle, which ask that their text goes along with each copy.
import { readdirSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';

export const NOTICES_FILE = 'THIRD-PARTY-NOTICES.txt';

const LIBRARY_FOLDER = /^.*node_modules\/(@[^/]+\/)?[^/]+/;
const LICENCE_FILE = /^(licen[cs]e|copying|copyright|notice)/i;
const RULE = '-'.repeat(80);

/**
 * The text of the notices, or null if there is no library. A library without a file with its licence gets that of another
 * with the same repository and licence. Throws if there is none.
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
  const libraries = [...new Set(folders)].sort().map((folder) => libraryIn(resolve(workingFolder, folder)));
  const notices = new Set(libraries.map((library) => noticeOf(library, libraries)));
  if (notices.size === 0) return null;
  return `The files in this folder contain these libraries.\n\n${[...notices].sort().join('\n')}`;
}

function libraryIn(folder) {
  const { name, version, license, repository } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const files = readdirSync(folder).filter((file) => LICENCE_FILE.test(file));
  const texts = files.map((file) => readFileSync(join(folder, file), 'utf8').trim());
  return { folder, name, version, texts, origin: license && repository?.url && `${license} ${repository.url}` };
}

function noticeOf(library, all) {
  const { folder, name, version, origin } = library;
  const siblings = all.filter((other) => origin && other.origin === origin);
  const { texts } = [library, ...siblings].find((each) => each.texts.length > 0) ?? {};
  if (texts === undefined) throw new Error(`${name} cannot be bundled: ${folder} has no file with its licence`);
  return `${RULE}\n${name} ${version}\n${RULE}\n\n${texts.join('\n\n')}\n`;
}
