/**
 * Runs Kubernetes' own storage tests on this server. They start an etcd through one package of their module; in a copy
 * of the module, `kubernetes/testserver` replaces that package.
 */
import { spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { copyFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { cacheFolder, etcdTools, SERVER_BIN, type ServerKind } from '@understudy/testbed';
import { run, runAll } from './run.js';
import type { TestResults } from './test-results.js';

const FOLDER = fileURLToPath(new URL('../kubernetes/', import.meta.url));
const PACKAGES = ['./pkg/storage/etcd3', './pkg/storage/cacher', './pkg/storage/storagebackend/factory'];

/** What the tests' clients connect to. */
export type EndpointRole = 'member' | 'standby';

/** A line of `go test -json`. */
interface Report {
  readonly Action: string;
  readonly Package?: string;
  readonly Test?: string;
  /** Set for a package that could not be compiled. */
  readonly FailedBuild?: string;
  readonly Output?: string;
}

/** Downloads the module and resolves to the folder of its copy; fails without a network. */
export async function fetchKubernetes(): Promise<string> {
  const module = await run(['go', 'mod', 'download', '-json', 'k8s.io/apiserver'], FOLDER);
  const { Version: version, Dir: source } = JSON.parse(module) as { Version: string; Dir: string };
  const copy = join(cacheFolder('kubernetes'), version);
  if (!existsSync(copy)) {
    await runAll(
      [
        ['cp', '-R', source, copy],
        ['chmod', '-R', 'u+w', copy],
      ],
      FOLDER,
    );
  }
  await copyFile(join(FOLDER, 'testserver/server.go'), join(copy, 'pkg/storage/etcd3/testserver/test_server.go'));
  await run(['go', 'list', '-deps', '-test', ...PACKAGES], copy);
  return copy;
}

/**
 * Tests have the names `package.name`. Those that failed are run once more, alone, since some of them give the server
 * only 100 ms.
 */
export async function runKubernetesTests(copy: string, kind: ServerKind, endpoint: EndpointRole): Promise<TestResults> {
  const server = kind === 'etcd' ? join(await etcdTools(), 'etcd') : `${process.execPath} ${SERVER_BIN}`;
  const first = await runOnce(copy, '.', server, endpoint);
  if (first.failed.size === 0) return first;
  const names = [...first.failed.keys()].map((test) => test.replace(/.*\./, ''));
  const { passed, failed } = await runOnce(copy, `^(${names.join('|')})$`, server, endpoint);
  return { passed: new Set([...first.passed, ...passed].filter((test) => !failed.has(test))), failed };
}

/** Throws if something could not be compiled. */
async function runOnce(copy: string, pattern: string, server: string, endpoint: EndpointRole): Promise<TestResults> {
  const args = ['test', '-json', '-vet=off', '-count=1', '-p=1', '-timeout=30m', `-run=${pattern}`, ...PACKAGES];
  const env = {
    ...process.env,
    UNDERSTUDY_SERVER: server,
    ENDPOINT_ROLE: endpoint,
    GRPC_GO_LOG_SEVERITY_LEVEL: 'none',
  };
  const tests = spawn('go', args, { cwd: copy, env, stdio: ['ignore', 'pipe', 'inherit'] });
  const passed = new Set<string>();
  const failed = new Map<string, string>();
  const said = new Map<string, string>();
  let rest = '';
  let compiled = true;
  for await (const line of createInterface({ input: tests.stdout })) {
    const { Action, Package = '', Test, FailedBuild, Output = '' } = JSON.parse(line) as Report;
    if (FailedBuild !== undefined) compiled = false;
    if (Test === undefined) {
      rest += Output;
      continue;
    }
    // The output of a subtest belongs to its test.
    const [name] = Test.split('/');
    const test = `${basename(Package)}.${name}`;
    if (Action === 'output') said.set(test, (said.get(test) ?? '') + Output);
    if (name === Test && Action === 'pass') passed.add(test);
    if (name === Test && Action === 'fail') failed.set(test, said.get(test) ?? '');
  }
  if (!compiled || passed.size + failed.size === 0) throw new Error(`the tests could not be run: ${rest}`);
  return { passed, failed };
}
