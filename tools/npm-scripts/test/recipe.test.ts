// Bundles a small program with libraries of its own, and runs it.
import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, relative, sep } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import { script, splitScript, writeBundles } from '../bundle/recipe.mjs';
import { ROOT } from '../src/root.mjs';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'recipe-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

function write(path: string, text: string): void {
  mkdirSync(dirname(join(folder, path)), { recursive: true });
  writeFileSync(join(folder, path), text);
}

function library(name: string, code: string): void {
  write(`node_modules/${name}/package.json`, JSON.stringify({ name, version: '1.2.3', type: 'module' }));
  write(`node_modules/${name}/index.js`, code);
  write(`node_modules/${name}/LICENSE.md`, `terms of ${name}`);
}

async function bundle(code: string, external: string[] = []): Promise<void> {
  write('main.js', code);
  await writeBundles(join(folder, 'dist'), [script({ main: join(folder, 'main.js') }, external)]);
}

const bundled = (file: string): string => readFileSync(join(folder, 'dist', file), 'utf8');
const fromRoot = (file: string): string => relative(ROOT, join(realpathSync(folder), file)).replaceAll(sep, '/');
const output = (): string => execFileSync(process.execPath, [join(folder, 'dist/main.cjs')], { encoding: 'utf8' });

it('libraries that are loaded on demand are outside the script, and share what they import', async () => {
  library('counter', 'let count = 0; export const next = () => ++count;');
  library('first', `import { next } from 'counter'; export default () => 'marker ' + next();`);
  library('@scope/second', `export { next } from 'counter';`);
  await bundle(`Promise.all([import('first'), import('@scope/second')])
    .then(([first, second]) => console.log(first.default(), second.next()));`);
  expect(bundled('main.cjs')).not.toContain('marker');
  rmSync(join(folder, 'node_modules'), { recursive: true });
  expect(output()).toBe('marker 1 2\n');
});

it('a script loads a module of Node or a dependency on demand without the import() that V8 would refuse', async () => {
  library('outside', `export const word = 'found';`);
  await bundle(
    `Promise.all([import('node:path'), import('outside')]).then(([path, { word }]) => console.log(path.join(word)));`,
    ['outside'],
  );
  expect(bundled('main.cjs')).not.toContain('import(');
  expect(output()).toBe('found\n');
});

it('a split script has its rare modules in a second file, and both share their classes', async () => {
  library('rarely', `export default 'rare marker';`);
  write('error.js', 'export class Failure extends Error {}');
  write('often.js', `export const word = 'often';`);
  write(
    'rare.js',
    `import word from 'rarely'; import { Failure } from './error.js'; export default new Failure(word);`,
  );
  write(
    'main.js',
    `import { Failure } from './error.js';
    export const often = async () => (await import('./often.js')).word;
    export const rare = async () => (await import('./rare.js')).default instanceof Failure;`,
  );
  const program = { name: 'main', entry: fromRoot('main.js'), frequent: [fromRoot('often.js')] };
  await writeBundles(join(folder, 'dist'), [splitScript(program, [])]);
  const call = (name: string): string => {
    const code = `require('./main.cjs').${name}().then((result) => console.log(String(result)))`;
    return execFileSync(process.execPath, ['-e', code], { cwd: join(folder, 'dist'), encoding: 'utf8' });
  };
  expect(bundled('main.cjs')).not.toContain('rare marker');
  expect(bundled('THIRD-PARTY-NOTICES.txt')).toContain('terms of rarely');
  expect(call('rare')).toBe('true\n');
  rmSync(join(folder, 'dist/main-on-demand.cjs'));
  expect(call('often')).toBe('often\n');
});

it('a split script runs in strict mode, and loads a module of Node when it uses it', async () => {
  write(
    'main.js',
    `import { constants } from 'node:http2';
    const isLoaded = () => process.moduleLoadList.includes('NativeModule http2');
    const isStrict = (function () { return this === undefined; })();
    console.log([isStrict, isLoaded(), constants.HTTP2_METHOD_GET, isLoaded()].join());
    import('node:readline').then(({ createInterface }) => console.log(typeof createInterface));`,
  );
  await writeBundles(join(folder, 'dist'), [
    splitScript({ name: 'main', entry: fromRoot('main.js'), frequent: [] }, []),
  ]);
  expect(output()).toBe('true,false,GET,true\nfunction\n');
});

it('the notices have the licence of each library in a bundle, and of no other', async () => {
  for (const name of ['early', '@scope/late', 'outside']) library(name, 'console.log(1);');
  await bundle(`import 'early'; import 'outside'; import('@scope/late');`, ['outside']);
  const notices = bundled('THIRD-PARTY-NOTICES.txt');
  expect(notices.match(/^terms of .*|^.* 1\.2\.3/gm)).toEqual([
    '@scope/late 1.2.3',
    'terms of @scope/late',
    'early 1.2.3',
    'terms of early',
  ]);
});

it('a library without a file gets the licence of another from its repository', async () => {
  for (const name of ['bare', 'sibling']) {
    library(name, 'console.log(1);');
    const manifest = { name, version: '1.2.3', license: 'MIT', repository: { url: 'one' } };
    write(`node_modules/${name}/package.json`, JSON.stringify(manifest));
  }
  rmSync(join(folder, 'node_modules/bare/LICENSE.md'));
  await bundle(`import 'bare'; import 'sibling';`);
  expect(bundled('THIRD-PARTY-NOTICES.txt')).toMatch(/bare 1\.2\.3\n-+\n\nterms of sibling/);
});

it('a library without a licence is refused by name', async () => {
  library('bare', 'console.log(1);');
  rmSync(join(folder, 'node_modules/bare/LICENSE.md'));
  await expect(bundle(`import 'bare';`)).rejects.toThrow('bare cannot be bundled');
});
