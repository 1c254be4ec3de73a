/**
 * Runs etcd's own end-to-end tests, of the Go module `go.etcd.io/etcd/tests`, on this server or on etcd. They start
 * whatever is called `etcd` in a folder. Their ports are fixed, so each test has a network namespace of its own.
 */
import { execFile } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { mkdtemp, rename, rm, symlink, writeFile } from 'node:fs/promises';
import { availableParallelism, tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { cacheFolder, etcdTools, SERVER_BIN, type ServerKind } from '@understudy/testbed';
import { run, runAll } from './run.js';
import type { TestResults } from './test-results.js';

const VERSIONS = fileURLToPath(new URL('../../testbed/etcd/', import.meta.url));
/** `common` has what every kind of cluster must do, `e2e` the rest. */
const SUITES = ['common', 'e2e'] as const;
/** Modules that the tests replace by folders of etcd's repository. */
const SIBLINGS = ['api', 'client', 'client/pkg', 'etcdctl', 'etcdutl', 'pkg', 'server'];
/** Most tests allow ten seconds, of which a loaded machine needs many to start three members. */
const PATIENCE = 6;
const TEST_TIMEOUT = '10m';
const CTL_BIN = fileURLToPath(new URL('../../../apps/ctl/bin/understudyctl.js', import.meta.url));
/** The switches of docs/reference/compatibility.md that bring etcd's way back. The log is JSON, though the tests use terminals. */
const SWITCHES = [
  'UNDERSTUDY_NEW_MEMBER=voter',
  'UNDERSTUDY_ON_REMOVAL=exit',
  'UNDERSTUDY_MAX_LEARNERS=1',
  'UNDERSTUDY_LOG_FORMAT=json',
].join(' ');
const LONGEST_OUTPUT = 500_000_000;

/** Downloads and builds the tests, and resolves to their folder; fails without a network. */
export async function fetchEtcdTests(): Promise<string> {
  const version = (await run(['go', 'list', '-m', '-f={{.Version}}', 'go.etcd.io/etcd/server/v3'], VERSIONS)).trim();
  const folder = join(cacheFolder('etcd-tests'), version);
  if (existsSync(folder)) return folder;
  const module = await run(['go', 'mod', 'download', '-json', `go.etcd.io/etcd/tests/v3@${version}`], VERSIONS);
  const { Dir: source } = JSON.parse(module) as { Dir: string };
  const half = `${folder}.${process.pid}`;
  try {
    await runAll(
      [
        ['cp', '-R', source, half],
        ['chmod', '-R', 'u+w', half],
      ],
      VERSIONS,
    );
    // Only the integration tests, which are not run here, need the module `cache`.
    const edits = SIBLINGS.map((name) => `-dropreplace=go.etcd.io/etcd/${name}/v3`);
    await run(['go', 'mod', 'edit', '-droprequire=go.etcd.io/etcd/cache/v3', ...edits], half);
    for (const suite of SUITES) {
      makePatient(join(half, suite));
      await run(['go', 'test', '-c', '-mod=mod', '-vet=off', '-tags=e2e', `-o=${suite}.test`, `./${suite}`], half);
    }
    await rename(half, folder);
  } finally {
    await rm(half, { recursive: true, force: true });
  }
  return folder;
}

function makePatient(folder: string): void {
  for (const name of readdirSync(folder)) {
    const file = join(folder, name);
    const text = readFileSync(file, 'utf8');
    const patient = text
      .replace(/(context\.WithTimeout\([\w.]+\(\), )(\d+\*time\.)/g, `$1${PATIENCE}*$2`)
      .replace(/(time\.After\(|Timeout := |maxWatchDelay: +)(\d\d+ \* time\.)/g, `$1${PATIENCE}*$2`);
    if (patient !== text) writeFileSync(file, patient);
  }
}

/** Runs every `stride`-th test. `notRun` has patterns as for Go's `-skip`. What fails is run once more, alone. */
export async function runEtcdTests(
  folder: string,
  kind: ServerKind,
  notRun: readonly string[],
  stride: number,
): Promise<TestResults> {
  const programs = await programsOf(kind);
  try {
    const tests: string[] = [];
    for (const suite of SUITES) {
      const listed = await run([`../${suite}.test`, '-test.list=.'], join(folder, suite));
      tests.push(...listed.split('\n').flatMap((name) => (name.startsWith('Test') ? `${suite}.${name}` : [])));
    }
    const flags = [`-bin-dir=${programs}`, `-test.skip=${notRun.join('|')}`];
    const sample = tests.filter((_, index) => index % stride === 0);
    const first = await runEach(folder, sample, flags, availableParallelism());
    const second = await runEach(folder, [...first.failed.keys()], flags, 1);
    return { passed: new Set([...first.passed, ...second.passed]), failed: second.failed };
  } finally {
    await rm(programs, { recursive: true, force: true });
  }
}

/** Each in a process of its own, since a test that fails may end it. */
async function runEach(
  folder: string,
  tests: readonly string[],
  flags: readonly string[],
  atATime: number,
): Promise<TestResults> {
  const passed = new Set<string>();
  const failed = new Map<string, string>();
  const queue = tests.values();
  const work = async (): Promise<void> => {
    for (const test of queue) {
      const { outcome, output } = await runOne(folder, test, flags);
      if (outcome === 'passed') passed.add(test);
      else if (outcome === 'failed') failed.set(test, output);
    }
  };
  await Promise.all(Array.from({ length: atATime }, work));
  return { passed, failed };
}

/**
 * A folder with `etcd`, `etcdctl` and `etcdutl`. For this server, the last is `understudyctl`, which has the same
 * commands for snapshots.
 */
async function programsOf(kind: ServerKind): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'etcd-tests-'));
  const tools = await etcdTools();
  const theirs = kind === 'etcd' ? ['etcd', 'etcdctl', 'etcdutl'] : ['etcdctl'];
  for (const name of theirs) await symlink(join(tools, name), join(folder, name));
  if (kind === 'etcd') return folder;
  for (const [name, program] of Object.entries({ etcd: SERVER_BIN, etcdutl: CTL_BIN })) {
    const script = `#!/bin/sh\n${SWITCHES} exec '${process.execPath}' '${program}' "$@"\n`;
    await writeFile(join(folder, name), script, { mode: 0o755 });
  }
  return folder;
}

function runOne(
  folder: string,
  test: string,
  flags: readonly string[],
): Promise<{ outcome: 'passed' | 'failed' | 'skipped'; output: string }> {
  const [suite, name] = test.split('.') as [string, string];
  const command = `ip link set lo up && exec ../${suite}.test "$@"`;
  const one = [`-test.run=^${name}$`, '-test.v', `-test.timeout=${TEST_TIMEOUT}`];
  const args = ['--net', '--map-root-user', 'sh', '-c', command, 'sh', ...one, ...flags];
  return new Promise((resolve) => {
    execFile('unshare', args, { cwd: join(folder, suite), maxBuffer: LONGEST_OUTPUT }, (error, stdout, stderr) => {
      // For Go, a test passes if it is not run, or if none of its cases is.
      const isSkipped = /no tests to run|--- SKIP: /.test(stdout + stderr) && !/^\s+--- PASS: /m.test(stdout);
      resolve({ outcome: error !== null ? 'failed' : isSkipped ? 'skipped' : 'passed', output: stdout + stderr });
    });
  });
}
