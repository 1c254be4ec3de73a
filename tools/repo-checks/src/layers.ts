// Checks the workspace against the table in arrows.ts. There are three kinds of files, which `package.json` does not
// distinguish. `src/` is published and may only use `imports`; tests and examples may also use `testImports`; tools may
// use everything that they declare. A finding has the file, the line and the rule.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { isBuiltin } from 'node:module';
import { dirname, join, posix, relative, resolve, sep } from 'node:path';
import type { Layer } from './arrows.js';
import { findCycles } from './cycles.js';
import { findImports, findNonReExports, type ImportUse, parseSource } from './imports.js';

export interface Finding {
  /** Relative to the repository, with `/`. */
  readonly file: string;
  /** Counted from 1; 0 for the whole file. */
  readonly line: number;
  readonly rule:
    | 'arrow'
    | 'boundary'
    | 'cycle'
    | 'deep-import'
    | 'face'
    | 'leaves-package'
    | 'owned'
    | 'pure'
    | 'folder-order'
    | 'foreign-term'
    | 'undeclared'
    | 'unknown-layer';
  readonly text: string;
}

export interface LayersInput {
  readonly root: string;
  readonly layers: readonly Layer[];
  readonly ownedExternals: Readonly<Record<string, string>>;
}

interface Manifest {
  readonly name?: string;
  readonly exports?: Readonly<Record<string, unknown>>;
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly peerDependencies?: Readonly<Record<string, string>>;
  readonly devDependencies?: Readonly<Record<string, string>>;
}

interface Workspace {
  readonly folder: string;
  readonly name: string;
  readonly manifest: Manifest;
  /** Undefined for tools. */
  readonly layer: Layer | undefined;
}

const GROUPS = ['packages', 'apps', 'tools'] as const;
const SOURCE_FOLDERS = ['src', 'test', 'examples'] as const;
const SOURCE_FILE = /\.[cm]?tsx?$/;

/** Reads the workspace and returns all violations, sorted by file and line. */
export function checkLayers(input: LayersInput): Finding[] {
  const rootManifest = readManifest(input.root);
  const workspaces = readWorkspaces(input);
  const byName = new Map(workspaces.map((workspace) => [workspace.name, workspace]));
  const findings: Finding[] = [];
  for (const workspace of workspaces) {
    const check = new WorkspaceCheck(input, workspace, byName, rootManifest, findings);
    check.checkManifest();
    for (const path of sourceFiles(join(input.root, workspace.folder))) check.checkFile(path);
    check.checkCycles();
  }
  return findings.sort((a, b) => (a.file === b.file ? a.line - b.line : a.file < b.file ? -1 : 1));
}

class WorkspaceCheck {
  /** What each file of `src/` imports by a relative path. The paths begin below `src/`, and have no extension. */
  private readonly imports = new Map<string, string[]>();

  constructor(
    private readonly input: LayersInput,
    private readonly workspace: Workspace,
    private readonly byName: ReadonlyMap<string, Workspace>,
    private readonly rootManifest: Manifest,
    private readonly findings: Finding[],
  ) {}

  checkManifest(): void {
    const { folder, layer, manifest } = this.workspace;
    const file = `${folder}/package.json`;
    if (layer === undefined) {
      if (!folder.startsWith('tools/')) this.add(file, 0, 'unknown-layer', `${folder} is not in the table of layers`);
      return;
    }
    for (const name of Object.keys({ ...manifest.dependencies, ...manifest.peerDependencies })) {
      if (layer.pure) this.add(file, 0, 'pure', `a pure package depends on nothing, not on ${name}`);
      else if (this.byName.has(name) && !layer.imports.includes(name)) {
        this.add(file, 0, 'arrow', `${layer.name} may not depend on ${name}`);
      }
    }
    for (const name of Object.keys(manifest.devDependencies ?? {})) {
      if (this.byName.has(name) && !layer.imports.includes(name) && !layer.testImports.includes(name)) {
        this.add(file, 0, 'arrow', `not even the tests of ${layer.name} may depend on ${name}`);
      }
    }
  }

  checkFile(path: string): void {
    const file = relative(this.input.root, path).split(sep).join('/');
    const inSource = file.startsWith(`${this.workspace.folder}/src/`);
    const source = parseSource(path, readFileSync(path, 'utf8'));
    if (inSource && this.workspace.layer !== undefined && file.endsWith('/index.ts')) {
      for (const { line, text } of findNonReExports(source)) {
        this.add(file, line, 'face', `index.ts only re-exports, by name: ${text}`);
      }
    }
    if (inSource) this.checkTerms(file, source.text);
    const uses = findImports(source);
    if (inSource) this.recordImports(file, uses);
    for (const { specifier, line } of uses) {
      if (specifier.startsWith('.')) this.checkRelative(path, file, line, specifier, inSource);
      else if (isBuiltin(specifier)) this.checkBuiltin(file, line, specifier, inSource);
      else this.checkPackage(file, line, specifier, inSource);
    }
  }

  checkCycles(): void {
    const { folder, layer } = this.workspace;
    if (layer === undefined) return;
    for (const cycle of findCycles(this.imports)) {
      if (cycle.every((name) => layer.cyclesIn.includes(posix.dirname(name)))) continue;
      this.add(`${folder}/src`, 0, 'cycle', `files import each other: ${cycle.join(' -> ')}`);
    }
  }

  private recordImports(file: string, uses: readonly ImportUse[]): void {
    const name = posix.relative(`${this.workspace.folder}/src`, file).replace(SOURCE_FILE, '');
    const targets = uses
      .filter(({ specifier }) => specifier.startsWith('.'))
      .map(({ specifier }) => posix.join(name, '..', specifier.replace(/\.js$/, '')));
    this.imports.set(name, targets);
  }

  private checkTerms(file: string, text: string): void {
    const { layer, name } = this.workspace;
    for (const pattern of layer?.foreignTerms ?? []) {
      for (const [at, line] of text.split('\n').entries()) {
        const term = pattern.exec(line)?.[0];
        if (term !== undefined) this.add(file, at + 1, 'foreign-term', `${name} must know nothing of "${term}"`);
      }
    }
  }

  private checkRelative(path: string, file: string, line: number, specifier: string, inSource: boolean): void {
    const home = join(this.input.root, this.workspace.folder, inSource ? 'src' : '');
    const target = resolve(dirname(path), specifier);
    if (target === home || target.startsWith(home + sep)) {
      if (inSource) this.checkFolders(path, file, line, specifier);
      return;
    }
    // A package's manifest is always published.
    if (inSource && target === join(dirname(home), 'package.json')) return;
    // A tool may import the other files of its folder; published code must stay in src, since only dist is published.
    if (inSource && this.workspace.layer === undefined && target.startsWith(dirname(home) + sep)) return;
    if (!inSource && this.isSharedFake(target)) return;
    this.add(file, line, 'leaves-package', `${specifier} leaves ${relative(this.input.root, home) || '.'}`);
  }

  /**
   * A folder may import itself and the folders before it, so that there is no cycle between the folders of a package.
   */
  private checkFolders(path: string, file: string, line: number, specifier: string): void {
    const { layer, folder } = this.workspace;
    if (layer === undefined || layer.folders.length === 0) return;
    const source = join(this.input.root, folder, 'src');
    const own = relative(source, path).split(sep);
    const target = relative(source, resolve(dirname(path), specifier)).split(sep);
    if (own.length === 1) return;
    const [ownFolder = '', targetFolder = ''] = [own[0], target[0]];
    if (target.length === 1) {
      if (layer.shared.includes(targetFolder.replace(/\.js$/, ''))) return;
      this.add(file, line, 'folder-order', `${specifier} stands above all folders of ${layer.name}`);
      return;
    }
    const unknown = [ownFolder, targetFolder].find((name) => !layer.folders.includes(name));
    if (unknown !== undefined) {
      this.add(file, line, 'folder-order', `${unknown} has no place in the order of folders of ${layer.name}`);
    } else if (layer.folders.indexOf(targetFolder) > layer.folders.indexOf(ownFolder)) {
      this.add(file, line, 'folder-order', `${ownFolder} may not import ${targetFolder}, which builds on it`);
    }
  }

  /** Tests may use the fakes in the `test/` folder of a package that they may import, since neither is published. */
  private isSharedFake(target: string): boolean {
    const { layer } = this.workspace;
    const allowed = [...(layer?.imports ?? []), ...(layer?.testImports ?? [])];
    return allowed.some((name) => {
      const folder = this.byName.get(name)?.folder;
      return folder !== undefined && target.startsWith(join(this.input.root, folder, 'test') + sep);
    });
  }

  private checkBuiltin(file: string, line: number, specifier: string, inSource: boolean): void {
    if (inSource && this.workspace.layer?.pure)
      this.add(file, line, 'pure', `a pure package may not import ${specifier}`);
  }

  private checkPackage(file: string, line: number, specifier: string, inSource: boolean): void {
    const { layer, manifest } = this.workspace;
    const name = packageName(specifier);
    const target = this.byName.get(name);
    if (target !== undefined) this.checkDeepImport(file, line, specifier, target);
    if (name === this.workspace.name) {
      if (inSource) this.add(file, line, 'arrow', 'a package imports its own files by relative path');
      return;
    }
    if (inSource && layer?.pure) {
      this.add(file, line, 'pure', `a pure package may not import ${specifier}`);
      return;
    }
    if (target !== undefined && layer !== undefined) this.checkArrow(file, line, layer, name, inSource);
    const owner = this.input.ownedExternals[name];
    if (inSource && layer !== undefined && owner !== undefined && owner !== layer.name) {
      this.add(file, line, 'owned', `only ${owner} may import ${name}`);
    }
    const runtime = { ...manifest.dependencies, ...manifest.peerDependencies };
    // The build of an app includes the libraries that are its development dependencies.
    const isBundled = target === undefined ? layer?.folder.startsWith('apps/') : layer?.bundled.includes(name);
    const declared =
      inSource && layer !== undefined
        ? { ...runtime, ...(isBundled ? manifest.devDependencies : {}) }
        : { ...this.rootManifest.devDependencies, ...runtime, ...manifest.devDependencies };
    if (declared[name] === undefined) this.add(file, line, 'undeclared', `${name} is not declared in package.json`);
  }

  private checkArrow(file: string, line: number, layer: Layer, name: string, inSource: boolean): void {
    if (layer.imports.includes(name)) return;
    if (!inSource && layer.testImports.includes(name)) return;
    this.add(file, line, 'arrow', `${layer.name} may not import ${name}${inSource ? '' : ', not even in tests'}`);
  }

  private checkDeepImport(file: string, line: number, specifier: string, target: Workspace): void {
    const subpath = `.${specifier.slice(target.name.length)}`;
    if (target.manifest.exports?.[subpath] !== undefined) return;
    this.add(file, line, 'deep-import', `${target.name} does not export ${subpath}`);
  }

  private add(file: string, line: number, rule: Finding['rule'], text: string): void {
    this.findings.push({ file, line, rule, text });
  }
}

function readWorkspaces(input: LayersInput): Workspace[] {
  const found: Workspace[] = [];
  for (const group of GROUPS) {
    const base = join(input.root, group);
    if (!existsSync(base)) continue;
    for (const entry of readdirSync(base).sort()) {
      if (!existsSync(join(base, entry, 'package.json'))) continue;
      const folder = `${group}/${entry}`;
      const manifest = readManifest(join(base, entry));
      const layer = input.layers.find((row) => row.folder === folder);
      found.push({ folder, name: manifest.name ?? folder, manifest, layer });
    }
  }
  return found;
}

function readManifest(folder: string): Manifest {
  return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) as Manifest;
}

function sourceFiles(folder: string): string[] {
  const found: string[] = [];
  for (const name of SOURCE_FOLDERS) {
    const base = join(folder, name);
    if (!existsSync(base)) continue;
    for (const entry of readdirSync(base, { recursive: true, withFileTypes: true })) {
      const path = join(entry.parentPath, entry.name);
      if (!entry.isFile() || !SOURCE_FILE.test(entry.name)) continue;
      // Generated code follows its generator; fixtures are input of tests, not code.
      if (/[\\/](gen|fixtures|node_modules)[\\/]/.test(path)) continue;
      found.push(path);
    }
  }
  return found.sort();
}

function packageName(specifier: string): string {
  const parts = specifier.split('/');
  return specifier.startsWith('@') ? parts.slice(0, 2).join('/') : (parts[0] ?? specifier);
}
