// Installs the last commit as users would: as a dependency by its git URL, with every common package manager, and as a
// clone without any build.
import { type ExecFileOptions, execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, mkdtemp, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { homedir, tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts, readBlocks, ServerProcess } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { ROOT } from '../../src/root.mjs';

/** A first installation over a slow connection. */
const INSTALL_MS = 900_000;

const execute = promisify(execFile);
let folder: string;
let repository: string;
let commit: string;

/**
 * Standard output. What the run of the tests has put into the environment is not for a package manager. pnpm writes its
 * errors to standard output, so a failure shows the end of that too.
 */
async function run(file: string, args: readonly string[], options: ExecFileOptions = {}): Promise<string> {
  const env = Object.entries(process.env).filter(
    ([name]) => !/^(npm_|pnpm_|VITEST|NODE_(?!EXTRA_CA_CERTS))/i.test(name),
  );
  const all = {
    ...options,
    env: { ...Object.fromEntries(env), ...options.env },
    maxBuffer: 64 * 1024 * 1024,
    encoding: 'utf8',
  } as const;
  try {
    return (await execute(file, [...args], all)).stdout;
  } catch (error) {
    const { message, stdout, killed } = error as Error & { readonly stdout: string; readonly killed: boolean };
    const end = killed ? `${message}(ended after ${options.timeout} ms)` : message;
    throw new Error(`${end}\n${stdout.slice(-4_000)}`, { cause: error });
  }
}

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'understudy-install-'));
  repository = join(folder, 'understudy.git');
  await run('git', ['clone', '--quiet', '--bare', ROOT, repository]);
  commit = (await run('git', ['-C', repository, 'rev-parse', 'HEAD'])).trim();
});
afterAll(() => rm(folder, { recursive: true, force: true }));

interface Manager {
  readonly name: string;
  /** The words before the manager's own arguments. */
  readonly command: readonly [string, ...string[]];
  readonly add: string;
  /** pnpm only runs build scripts that are allowed: here, by this key of pnpm-workspace.yaml. */
  readonly allowed?: (packages: readonly string[]) => string;
}

const pnpm10 = (packages: readonly string[]): string =>
  ['onlyBuiltDependencies:', ...packages.map((name) => `  - '${name}'`), ''].join('\n');
const pnpm = (packages: readonly string[]): string =>
  ['allowBuilds:', ...packages.map((name) => `  '${name}': true`), ''].join('\n');

const MANAGERS: readonly Manager[] = [
  { name: 'npm', command: ['npm'], add: 'install' },
  { name: 'yarn 1', command: ['npx', '--yes', 'yarn@1'], add: 'add' },
  { name: 'pnpm 10', command: ['npx', '--yes', 'pnpm@10'], add: 'add', allowed: pnpm10 },
  { name: 'pnpm 11', command: ['npx', '--yes', 'pnpm@11'], add: 'add', allowed: pnpm },
  { name: 'pnpm 12', command: ['npx', '--yes', 'pnpm@12'], add: 'add', allowed: pnpm },
];

async function skipUnlessThere({ name, command: [file, ...words] }: Manager, context: TestContext): Promise<void> {
  const missing = await run(file, [...words, '--version'], { cwd: tmpdir(), timeout: INSTALL_MS }).then(
    () => false,
    () => true,
  );
  if (missing) console.warn(`SKIPPED: installing by ${name}, which cannot be fetched`);
  context.skip(missing, `${name} cannot be fetched`);
}

describe('the repository as a dependency from a git URL', { timeout: 2 * INSTALL_MS }, () => {
  it.for(MANAGERS)('is installed by $name, with both commands and nothing else', async (manager, context) => {
    await skipUnlessThere(manager, context);
    const project = join(folder, manager.name.replace(' ', ''));
    await mkdir(project);
    await writeFile(
      join(project, 'package.json'),
      JSON.stringify({ name: 'project', version: '1.0.0', private: true }),
    );
    const url = `git+file://${repository}`;
    if (manager.allowed !== undefined) {
      const builds = manager.allowed([`understudy@${url}#${commit}`, 'classic-level']);
      await writeFile(join(project, 'pnpm-workspace.yaml'), builds);
    }
    const [file, ...words] = manager.command;
    await run(file, [...words, manager.add, url], { cwd: project, timeout: INSTALL_MS });
    const files = await readdir(join(project, 'node_modules', 'understudy'));
    expect(files.filter((name) => name !== 'node_modules').sort()).toEqual([
      'LICENSE',
      'README.md',
      'dist',
      'package.json',
    ]);
    const unit = (root: string): Promise<string> => readFile(join(root, 'systemd/understudy.service'), 'utf8');
    expect(await unit(join(project, 'node_modules/understudy/dist'))).toBe(await unit(join(ROOT, 'deploy')));
    const command = (name: string): string => join(project, 'node_modules', '.bin', name);
    await addLearner(command('understudy'), command('understudyctl'));
  });
});

describe('docs/install.md, in an empty home directory', { timeout: 2 * INSTALL_MS }, () => {
  const pages = ['docs/install.md', 'docs/reference/install.md'];
  const blocks = pages.flatMap((page) => readBlocks(join(ROOT, page))).map(({ commands }) => commands);
  const home = (...path: string[]): string => join(folder, 'home', ...path);

  /** In the clone, with npm's global prefix in the home directory. The user's settings name the registry. */
  function shell(script: string): Promise<string> {
    const env = {
      HOME: home(),
      URL: `file://${repository}`,
      npm_config_prefix: home('global'),
      npm_config_userconfig: join(homedir(), '.npmrc'),
    };
    return run('bash', ['-ec', script], { cwd: home('clone'), env, timeout: INSTALL_MS });
  }

  beforeAll(async () => {
    await mkdir(home('global', 'lib'), { recursive: true });
    await run('git', ['clone', '--quiet', repository, home('clone')]);
  });

  it.for(blocks.filter((block) => !block.includes('my-app')))(
    'installs commands that add a learner: %s',
    async (block, { onTestFinished }) => {
      await shell(`npm uninstall --global @understudy/commands understudy\n${block}`);
      await rename(home('clone'), home('moved'));
      onTestFinished(() => rename(home('moved'), home('clone')));
      const bin = home(block.includes('~/.local') ? '.local' : 'global', 'bin');
      await addLearner(join(bin, 'understudy'), join(bin, block.includes('git+') ? 'understudyctl' : 'ctl'));
    },
  );

  it('installs from a git URL with npm 12', async () => {
    const npm12 = `PATH=$(npx --yes -p npm@12 -c 'echo "$PATH"') npm_config_prefix=~/npm12`;
    await shell(`mkdir -p ~/npm12/lib; cd; ${npm12} ${blocks.find((block) => block.includes('git+'))}`);
    await addLearner(home('npm12/bin/understudy'), home('npm12/bin/understudyctl'));
  });

  it('names the flag that a global installation from a git URL needs', async () => {
    await expect(shell('npm install --global --allow-git=root --prefix ~/other "git+$URL"')).rejects.toThrow(
      'add --install-links',
    );
  });

  it.for(['npm install', 'npx --yes pnpm@10 add', 'npx --yes yarn@1 add'])(
    'packs a library for %s',
    async (install) => {
      await shell('rm -rf ~/my-app; mkdir ~/my-app; echo {} >~/my-app/package.json');
      await shell(String(blocks.find((block) => block.includes('my-app'))).replace('npm install', install));
      const program = "import('@understudy/client').then(({ Client }) => console.log(typeof Client))";
      expect(await run('node', ['-e', program], { cwd: home('my-app') })).toBe('function\n');
      expect(await readdir(home('my-app/node_modules/@understudy/client/dist'))).toContain('index.d.ts');
    },
  );
});

/** Starts a voter, adds a learner, and reads a key from the learner. */
async function addLearner(understudy: string, ctl: string): Promise<void> {
  const data = await mkdtemp(join(folder, 'data-'));
  const [client1, peer1, client2, peer2] = (await freePorts(4)).map((port) => `http://127.0.0.1:${port}`);
  const flags = (name: string, client?: string, peer?: string): string[] => [
    `--name=${name}`,
    `--data-dir=${join(data, name)}`,
    `--listen-client-urls=${client}`,
    `--listen-peer-urls=${peer}`,
  ];
  const voter = new ServerProcess(understudy, flags('n1', client1, peer1));
  const learner = new ServerProcess(understudy, [...flags('n2', client2, peer2), `--join=${peer1}`]);
  try {
    voter.start();
    await voter.answers(`${client1}/health`);
    expect(await run(ctl, [`--endpoints=${client1}`, 'put', 'a', 'b'])).toBe('OK\n');
    await run(ctl, [`--endpoints=${client1}`, 'member', 'add', 'n2', '--learner', `--peer-urls=${peer2}`]);
    learner.start();
    const read = () => run(ctl, [`--endpoints=${client2}`, 'get', 'a', '--consistency=s']);
    await expect.poll(read, { timeout: 60_000 }).toBe('a\nb\n');
  } finally {
    await Promise.all([voter.stop(), learner.stop()]);
  }
}

describe('a clone', { timeout: 3 * INSTALL_MS }, () => {
  let clone: string;
  beforeAll(async () => {
    clone = join(folder, 'clone');
    await run('git', ['clone', '--quiet', repository, clone]);
  });

  it('is installed by npm, and npm start says nothing of errors at Ctrl-C', async () => {
    await run('npm', ['install', '--no-audit', '--no-fund'], { cwd: clone, timeout: INSTALL_MS });
    expect(await run('git', ['status', '--porcelain'], { cwd: clone })).toBe('');
    const ports = await freePorts(10);
    const flags = [`--client-ports=${ports.slice(0, 5)}`, `--peer-ports=${ports.slice(5)}`];
    // In a process group of its own, as in a terminal: Ctrl-C reaches npm, this repository's launcher and the members.
    const start = spawn('npm', ['start', '--', ...flags], { cwd: clone, detached: true });
    let output = '';
    let interruptedAt = 0;
    const take = (chunk: Buffer): void => {
      output += chunk.toString();
      if (interruptedAt > 0 || !/^ {2}n5 +[0-9a-f]{16} +standby/m.test(output)) return;
      interruptedAt = output.length;
      process.kill(-(start.pid as number), 'SIGINT');
    };
    start.stdout.on('data', take);
    start.stderr.on('data', take);
    await once(start, 'close');
    const last = output.slice(interruptedAt);
    expect(last).toContain('npm start carries on with the data');
    expect(last).not.toMatch(/error/i);
  });

  it('builds a package that is packed', async () => {
    await run('npx', ['pnpm', 'pack'], { cwd: join(clone, 'packages', 'text-files'), timeout: INSTALL_MS });
    const [tarball] = (await readdir(join(clone, 'packages', 'text-files'))).filter((name) => name.endsWith('.tgz'));
    const files = await run('tar', ['-tzf', tarball as string], { cwd: join(clone, 'packages', 'text-files') });
    expect(files).toMatch(/^package\/dist\/index\.js$/m);
    expect(files).toMatch(/^package\/dist\/index\.d\.ts$/m);
  });
});
