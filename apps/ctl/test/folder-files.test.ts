// Which copies of a cluster folder `service install` accepts over the installed one.
import fs from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, describe, expect, it, vi } from 'vitest';
import { readClusterDir } from '../src/cluster-dir/read-cluster-dir.js';
import { folderFiles } from '../src/service/folder-files.js';
import { capture } from './capture.js';

const root = fs.mkdtempSync(join(tmpdir(), 'folder-files-'));
afterAll(() => fs.rmSync(root, { recursive: true }));
afterEach(() => void vi.useRealTimers());

type Files = Readonly<Record<string, string | Buffer>>;

async function init(atMs = Date.now()): Promise<Record<string, string>> {
  const folder = fs.mkdtempSync(join(root, 'init-'));
  vi.setSystemTime(atMs);
  await capture(['init', folder, '--machines', '10.0.0.1']);
  return Object.fromEntries(fs.readdirSync(folder).map((name) => [name, fs.readFileSync(join(folder, name), 'utf8')]));
}

it('the password of a new folder has 128 random bits, and its backup key 256', async () => {
  const [one, other] = [await init(), await init()];
  expect([one['root.password'], one['backup.key']].join('')).toMatch(/^[0-9a-f]{32}\n[0-9a-f]{64}\n$/);
  expect(other['root.password']).not.toBe(one['root.password']);
});

function folderWith(files: Files): string {
  const folder = fs.mkdtempSync(join(root, 'copy-'));
  for (const [name, content] of Object.entries(files)) {
    fs.mkdirSync(join(folder, name, '..'), { recursive: true });
    fs.writeFileSync(join(folder, name), content);
  }
  return folder;
}

/** The names of the files that would be installed, or the refusal. */
async function outcome(given: Files, installed: Files): Promise<string> {
  const source = folderWith(given);
  return folderFiles(source, await readClusterDir(source), folderWith(installed)).then(
    (files) => `installs ${[...files.keys()].join(' ')}`,
    (error: Error) => error.message,
  );
}

describe('a copy of the cluster folder', () => {
  it.for([0, 86_400_000])('may skip steps to a CA that is %d ms newer, but never go back', async (laterMs) => {
    const now = Date.now();
    const [old, fresh] = [await init(now), await init(now + laterMs)];
    const trustsBoth = { ...old, 'ca.crt': `${old['ca.crt']}${fresh['ca.crt']}` };
    const steps = [
      old,
      trustsBoth,
      { ...trustsBoth, 'ca.key': `${fresh['ca.key']}` },
      {
        ...fresh,
        'understudy.yaml': `${old['understudy.yaml']}`,
        'backup.key': `${fresh['backup.key']}${old['backup.key']}`,
      },
    ];
    for (const [from, installed] of steps.entries()) {
      for (const [to, given] of steps.entries()) {
        // Two CAs of one age, which are never in one file, have no order.
        const refusal = laterMs === 0 && from - to === 3 ? /lacks a backup key/ : /older CA/;
        expect(await outcome(given, installed), `from ${from} to ${to}`).toMatch(to < from ? refusal : /^installs/);
      }
    }
  });

  it('must have the token and every backup key of the installed one, in any order', async () => {
    const [ours, other] = [await init(), await init()];
    const withKeys = (...folders: Files[]) => ({
      ...ours,
      'backup.key': folders.map((one) => one['backup.key']).join(''),
    });
    expect(await outcome(other, ours)).toContain('another cluster');
    expect(await outcome(ours, withKeys(other, ours))).toContain('lacks a backup key');
    expect(await outcome(withKeys(ours, other), withKeys(other, ours))).toMatch(/^installs/);
    expect(await outcome(other, { 'backup.key': `${ours['backup.key']}` })).toContain('lacks a backup key');
  });

  it.for(['utf8', 'utf16le'] as const)('may have been saved on Windows in %s', async (encoding) => {
    const ours = await init();
    const saved = Object.fromEntries(
      Object.entries(ours).map(([name, text]) => [
        name,
        Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, encoding),
      ]),
    );
    expect(await outcome(saved, ours)).toMatch(/^installs/);
    expect(await outcome(ours, saved)).toMatch(/^installs/);
    expect(await outcome(await init(), saved)).toContain('another cluster');
  });

  it('must be complete, but repairs a damaged installation', async () => {
    const ours = await init();
    for (const name of ['ca.crt', 'ca.key', 'backup.key', 'root.password']) {
      const { [name]: _, ...rest } = ours;
      expect(await outcome(rest, ours)).toContain(`${name}: no such file`);
    }
    const cut = { ...ours, 'understudy.yaml': `${ours['understudy.yaml']}`.replace(/^initial-cluster-token.*/m, '') };
    expect(await outcome(cut, ours)).toContain('lacks the setting');
    for (const name of Object.keys(ours)) expect(await outcome(ours, { ...ours, [name]: '[' })).toMatch(/^installs/);
  });

  it("is installed with the operator's files, but without data and hidden files", async () => {
    const more = { 'jwt/key.pem': '', '.git/HEAD': '', 'n1.understudy/peer-urls': '' };
    expect(await outcome({ ...(await init()), ...more }, {})).toBe(
      'installs backup.key ca.crt ca.key jwt/key.pem root.password understudy.yaml',
    );
  });
});
