import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect, it } from 'vitest';
import { ROOT } from './manifests.js';

const NOT_OURS = /^(\.|node_modules$|dist$|data$|target$)/;
const MANUAL_PAGE = /\bdocs\/[\w/-]+\.md(#[\w-]+)?/g;

function documentsIn(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = join(folder, entry.name);
    if (entry.isDirectory()) return NOT_OURS.test(entry.name) ? [] : documentsIn(path);
    return path.endsWith('.md') && !path.endsWith('.api.md') ? [path] : [];
  });
}

const prose = (path: string): string => readFileSync(join(ROOT, path), 'utf8').replace(/```.*?```/gs, '');

/** As GitHub derives them from the headings. */
function anchorsOf(path: string): string[] {
  return (prose(path).match(/(?<=^#+ ).*/gm) ?? []).map((heading) =>
    heading
      .replace(/\]\([^)]*\)/g, '')
      .toLowerCase()
      .replace(/[^\w -]/g, '')
      .replaceAll(' ', '-'),
  );
}

function resolves(from: string, link: string): boolean {
  const [path = '', anchor] = link.split('#');
  const target = path === '' ? from : join(dirname(from), path);
  if (!existsSync(join(ROOT, target))) return false;
  return (
    anchor === undefined || anchorsOf(target.endsWith('.md') ? target : join(target, 'README.md')).includes(anchor)
  );
}

it('every relative link in a document leads to a file and a heading that exist', () => {
  const links = documentsIn('').flatMap((from) =>
    (prose(from).match(/(?<=\]\()(?!https?:)[^)\s]+(?=\))/g) ?? []).map((link) => ({ from, link })),
  );
  expect(links.length).toBeGreaterThan(100);
  expect(links.filter(({ from, link }) => !resolves(from, link))).toEqual([]);
});

it('every page of the manual that the chart, the alerts and the other deployment files name exists', () => {
  const files = readdirSync(join(ROOT, 'deploy'), { recursive: true, withFileTypes: true });
  const pages = files
    .filter((file) => file.isFile())
    .flatMap(({ parentPath, name }) => readFileSync(join(parentPath, name), 'utf8').match(MANUAL_PAGE) ?? []);
  expect(pages.length).toBeGreaterThan(5);
  expect(pages.filter((page) => !resolves('README.md', page))).toEqual([]);
});
