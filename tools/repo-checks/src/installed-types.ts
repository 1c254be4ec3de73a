// Checks the published declarations with strict programs: the examples, and every name of every entry point, in
// projects that also check the declarations of libraries. The workspace itself does not use the published declarations.
import { cpSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';

interface Project {
  readonly folder: string;
  readonly type: 'module' | 'commonjs';
  readonly module: 'nodenext' | 'commonjs';
}

const STRICT = {
  target: 'es2022',
  lib: ['es2023'],
  types: ['node'],
  strict: true,
  exactOptionalPropertyTypes: true,
  noUncheckedIndexedAccess: true,
  esModuleInterop: true,
  skipLibCheck: false,
  noEmit: true,
};
const PROJECTS: readonly Project[] = [
  { folder: 'types-module', type: 'module', module: 'nodenext' },
  { folder: 'types-commonjs', type: 'commonjs', module: 'nodenext' },
  // An old mode that does not support `exports`, and only finds what `types` refers to.
  { folder: 'types-old-commonjs', type: 'commonjs', module: 'commonjs' },
];

/**
 * Writes the projects into a folder in which the packages are installed; returns their folders.
 * @param entryPoints `@understudy/store/testing`
 * @param sources folders of the packages in the workspace, whose examples are used
 */
export function writeTypedProjects(root: string, entryPoints: readonly string[], sources: readonly string[]): string[] {
  return PROJECTS.map(({ folder, type, module }) => {
    const path = join(root, folder);
    mkdirSync(path);
    writeFileSync(join(path, 'package.json'), JSON.stringify({ private: true, type }));
    writeFileSync(join(path, 'tsconfig.json'), JSON.stringify({ compilerOptions: { ...STRICT, module } }));
    const found = entryPoints.filter((name) => module === 'nodenext' || name.split('/').length === 2);
    const lines = found.map((name, at) => `export * as entry${at} from '${name}';\n`);
    writeFileSync(join(path, 'every-entry-point.ts'), lines.join(''));
    // Some examples use top-level await.
    if (type === 'module') for (const source of sources) copyExamples(source, path);
    return path;
  });
}

function copyExamples(source: string, target: string): void {
  const examples = join(source, 'examples');
  if (existsSync(examples)) cpSync(examples, join(target, basename(source)), { recursive: true });
}
