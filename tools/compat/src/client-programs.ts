/** The programs in `clients/`. */
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder } from '@understudy/testbed';
import type { Case } from './cases.js';
import type { ForeignProgram } from './foreign-program.js';

export interface ClientProgram extends ForeignProgram {
  /** Cases that this library does not support. */
  readonly without: readonly Case[];
}

export const CLIENT_PROGRAMS: readonly ClientProgram[] = [
  go('Go, client 3.7', 'go.mod'),
  go('Go, client 3.6', 'client-3.6.mod'),
  java(),
  rust(),
  python(),
];

function go(name: string, modfile: string): ClientProgram {
  const program = join(cacheFolder('clients'), modfile.replace('.mod', ''));
  return {
    name,
    needs: ['go'],
    folder: folderOf('go'),
    fetch: [['go', 'list', '-deps', `-modfile=${modfile}`, '.']],
    build: [['go', 'build', `-modfile=${modfile}`, '-o', program, '.']],
    start: [program],
    without: [],
  };
}

function java(): ClientProgram {
  const built = cacheFolder('clients/java');
  return {
    name: 'Java, jetcd',
    needs: ['javac', 'mvn'],
    folder: folderOf('java'),
    fetch: [['mvn', '--quiet', '--batch-mode', 'dependency:copy-dependencies', `-DoutputDirectory=${built}/lib`]],
    build: [
      [
        'javac',
        '--release',
        '25',
        '-d',
        `${built}/classes`,
        '-cp',
        `${built}/lib/*`,
        '-sourcepath',
        'src',
        'src/Main.java',
      ],
    ],
    start: ['java', '-cp', `${built}/classes:${built}/lib/*`, 'Main'],
    without: [],
  };
}

function rust(): ClientProgram {
  const built = cacheFolder('clients/rust');
  return {
    name: 'Rust, etcd-client',
    needs: ['cargo', 'protoc'],
    folder: folderOf('rust'),
    fetch: [['cargo', 'fetch', '--locked']],
    build: [['cargo', 'build', '--locked', `--target-dir=${built}`]],
    start: [`${built}/debug/compat-client`],
    without: [],
  };
}

function python(): ClientProgram {
  const environment = cacheFolder('clients/python');
  return {
    name: 'Python, etcd-sdk-python',
    needs: ['python3'],
    folder: folderOf('python'),
    fetch: [
      ['python3', '-m', 'venv', environment],
      [`${environment}/bin/pip`, 'install', '--requirement=requirements.txt'],
    ],
    build: [],
    start: [`${environment}/bin/python`, '-B', join(folderOf('python'), 'main.py')],
    without: ['election'],
  };
}

function folderOf(language: string): string {
  return fileURLToPath(new URL(`../clients/${language}/`, import.meta.url));
}
