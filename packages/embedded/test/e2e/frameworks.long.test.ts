// The tarballs of `npm run pack`, in the frameworks and on the platforms where Node apps run.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import {
  freePorts,
  LAST_RELEASE,
  lacksReleases,
  Machines,
  releasedPackage,
  waitUntil,
  whyNoMachines,
} from '@understudy/testbed';
import { afterAll, beforeAll, beforeEach, describe, expect, it, onTestFinished } from 'vitest';
import type { ClusterStatus } from '../../src/index.js';
import { ROOT, run } from './installed.js';
import { isRunning } from './observations.js';

const FIXTURES = join(import.meta.dirname, '../fixtures/frameworks');
const NEST = ['@nestjs/common@11', '@nestjs/core@11', '@nestjs/platform-express@11', 'typescript@5', '@types/node@26'];
const SECRET = 'the secret of this test';
const MANAGERS = {
  npm: ['npm', 'install', '--no-audit', '--no-fund'],
  // LevelDB has prebuilt binaries, so no build script needs to be approved.
  pnpm: [join(ROOT, 'node_modules/.bin/pnpm'), 'add', '--config.strict-dep-builds=false'],
} as const;

let home: string;
/** A project with everything but Next.js. */
let app: string;
let env: NodeJS.ProcessEnv;

/** Resolves with the folder of this package in the last release. */
async function lastRelease(): Promise<string> {
  return fileURLToPath(new URL('..', await releasedPackage(LAST_RELEASE, 'embedded')));
}

beforeAll(async () => {
  home = mkdtempSync(join(tmpdir(), 'frameworks-'));
  await run('npm', ['run', 'pack', '--', 'embedded', '--to', join(home, 'packed')], { cwd: ROOT });
  app = await project('npm', FIXTURES, ['express@5', 'fastify@5', 'jest@30', 'vitest@4', 'pm2@7', ...NEST]);
}, 1_800_000);
afterAll(() => rmSync(home, { recursive: true }), 120_000);

beforeEach(() => {
  const TMPDIR = mkdtempSync(join(home, 'tmp-'));
  const NOTES = join(TMPDIR, 'notes');
  writeFileSync(NOTES, '');
  const offline = { NEXT_TELEMETRY_DISABLED: '1', PM2_DISABLE_VERSION_CHECK: 'true', PM2_DISCRETE_MODE: 'true' };
  env = { PATH: `${process.env['PATH']}:/usr/sbin:/sbin`, HOME: TMPDIR, TMPDIR, NOTES, ...offline };
});

async function project(manager: keyof typeof MANAGERS, files: string, others: readonly string[]): Promise<string> {
  const cwd = mkdtempSync(join(home, 'app-'));
  cpSync(files, cwd, { recursive: true });
  writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
  const tarballs = readdirSync(join(home, 'packed')).map((file) => `../packed/${file}`);
  const [command, ...args] = MANAGERS[manager];
  await run(command, [...args, ...tarballs, ...others], { cwd });
  return cwd;
}

function tool(cwd: string, name: string, ...args: string[]) {
  return run(join(cwd, 'node_modules/.bin', name), args, { cwd, env });
}

/** Its process group is killed after the test. */
function start(cwd: string, command: string, args: readonly string[], more: object = {}) {
  const child = spawn(command, args, {
    cwd,
    env: { ...env, ...more },
    detached: true,
    stdio: ['ignore', 'ignore', 'inherit'],
  });
  onTestFinished(() => {
    if (child.exitCode === null && child.signalCode === null) process.kill(-(child.pid as number), 'SIGKILL');
  });
  return child;
}

/** What the copies of `copy.cjs` have noted. */
function notes(event: string): (ClusterStatus & { starts: number; text: string })[] {
  const lines = readFileSync(env['NOTES'] as string, 'utf8')
    .split('\n')
    .slice(0, -1);
  return lines.map((line) => JSON.parse(line)).filter((note) => note.event === event);
}

/** The shared value must have counted all starts. */
async function expectStarts(count: number) {
  await waitUntil(`${count} copies have started`, () => notes('started').length >= count || notes('failed').length > 0);
  expect(notes('failed')).toEqual([]);
  expect(Math.max(...notes('started').map(({ starts }) => starts))).toBe(count);
  return notes('started');
}

async function expectServing(cwd: string, program: string): Promise<void> {
  const [port] = await freePorts(1);
  const server = start(cwd, process.execPath, [program], { PORT: port, HOSTNAME: '127.0.0.1' });
  const response = await waitUntil('it answers', () => fetch(`http://127.0.0.1:${port}/lock`));
  expect(response.status).toBe(200);
  const { pid, clientUrl } = (await response.json()) as ClusterStatus;
  if (clientUrl !== null) expect((await fetch(`${clientUrl}/console`)).status).toBe(200);
  server.kill();
  await once(server, 'exit');
  await waitUntil('the member has exited', () => !isRunning(pid as number));
}

describe('a web app takes a lock, and exits on SIGTERM with its member', () => {
  it.each(['express', 'fastify'])('%s', (name) => expectServing(app, `${name}.mjs`));

  it('NestJS, compiled to CommonJS', async () => {
    const flags = '--module nodenext --strict --skipLibCheck --experimentalDecorators --emitDecoratorMetadata';
    await tool(app, 'tsc', 'nest.cts', ...flags.split(' '));
    await expectServing(app, 'nest.cjs');
  });

  it.each([
    ['npm', '--turbopack'],
    ['pnpm', '--turbopack'],
    ['pnpm', '--webpack'],
  ] as const)('a Next.js standalone build with %s and %s', { timeout: 900_000 }, async (manager, bundler) => {
    const cwd = await project(manager, join(FIXTURES, 'next'), ['next@16', 'react@19', 'react-dom@19']);
    await tool(cwd, 'next', 'build', bundler);
    renameSync(join(cwd, '.next/standalone'), `${cwd}-image`);
    rmSync(cwd, { recursive: true });
    await expectServing(`${cwd}-image`, 'server.js');
  });
});

it.each([
  ['jest', 'jest.test.js', [], "require('./checks.cjs')(require('@understudy/embedded'));"],
  [
    'vitest',
    'vitest.test.mjs',
    ['run', '--globals'],
    "(await import('./checks.cjs')).default(await import('@understudy/embedded'));",
  ],
])("an app's test passes under %s without a configuration", async (runner, file, args, text) => {
  writeFileSync(join(app, file), text);
  const { stdout, stderr } = await tool(app, runner, ...args, file);
  expect(stdout + stderr).toContain('1 passed');
});

it('Node gives require and import the same module', async () => {
  const program =
    "import('@understudy/embedded').then(({ join }) => console.log(join === require('@understudy/embedded').join))";
  expect((await run(process.execPath, ['-e', program], { cwd: app, env })).stdout).toBe('true\n');
});

/** The last release does this by default, and takes any `dir` for a path. */
const TEMPORARY = { dir: 'temporary', autoRecover: true };

describe('two workers of pm2', () => {
  let peers: string;
  const path = (name: string) => join(env['TMPDIR'] as string, name);
  const installed = () => join(app, 'node_modules/@understudy/embedded');

  beforeEach(async () => {
    peers = `127.0.0.1:${await freePorts(1)}`;
    const settings = {
      instances: 2,
      exec_mode: 'cluster',
      wait_ready: true,
      listen_timeout: 60_000,
      kill_timeout: 8000,
    };
    writeFileSync(
      path('pm2.json'),
      JSON.stringify({ name: 'app', cwd: path('current'), script: 'copy.cjs', ...settings }),
    );
    return () => tool(app, 'pm2', 'kill');
  });

  /** Fills the release folder, and points the link `current` to it. */
  async function deploy(release: string, embedded: string, options: object = {}): Promise<void> {
    const link = path(`${release}/node_modules/@understudy/embedded`);
    mkdirSync(join(link, '..'), { recursive: true });
    cpSync(join(FIXTURES, 'copy.cjs'), path(`${release}/copy.cjs`));
    const data = embedded === installed() ? TEMPORARY : {};
    writeFileSync(path(`${release}/options.json`), JSON.stringify({ peers, secret: SECRET, ...data, ...options }));
    for (const old of [link, path('current')]) rmSync(old, { force: true });
    symlinkSync(embedded, link);
    symlinkSync(release, path('current'));
    const before = notes('started').length;
    await tool(app, 'pm2', 'startOrReload', path('pm2.json'));
    await expectStarts(before + 2);
  }

  it('keep their member in a reload into a new release folder, and restart it for new options', async () => {
    await deploy('r1', installed());
    await deploy('r2', installed());
    const [first, ...others] = new Set(notes('started').map(({ pid }) => pid as number));
    expect(others).toEqual([]);
    rmSync(path('r1'), { recursive: true });
    const clientUrl = `http://127.0.0.1:${await freePorts(1)}`;
    const changed = { secret: 'the next secret of this test', previousSecret: SECRET, clientUrl };
    await deploy('r3', installed(), changed);
    await waitUntil('the member has the new options', async () => (await fetch(`${clientUrl}/health`)).ok);
    expect(isRunning(first as number)).toBe(false);
    await deploy('r4', installed(), changed);
    expect(notes('warn')).toEqual([]);
    expect(readFileSync(path('.pm2/pm2.log'), 'utf8')).not.toContain('SIGKILL');
  });

  describe.skipIf(lacksReleases())('keep their data', { timeout: 900_000 }, () => {
    it.runIf(process.platform === 'linux')('in a rollout from the previous release, and its rollback', async () => {
      await deploy('r1', await lastRelease());
      await deploy('r2', installed());
      await deploy('r2', installed());
      await deploy('r1', await lastRelease());
      await deploy('r1', await lastRelease());
    });

    it('in a rollback in place, of a cluster that this release has bootstrapped', async () => {
      await deploy('r1', installed());
      await deploy('r1', await lastRelease());
      await deploy('r1', await lastRelease());
    });
  });
});

describe.skipIf((await whyNoMachines()) !== undefined)('three machines', () => {
  const ALL = [1, 2, 3];
  let machines: Machines;
  const shell = (n: number, script: string) => run('nsenter', [...machines.on(n), 'sh', '-ec', script], { env });
  const hostsOf = (n: number) => join(env['TMPDIR'] as string, `hosts-${n}`);
  const addresses = async () => (await expectStarts(3)).map(({ address }) => address).sort();

  beforeEach(async () => {
    machines = await Machines.create(3);
    for (const n of ALL) {
      await shell(n, `touch ${hostsOf(n)}; mount --bind ${hostsOf(n)} /etc/hosts`);
      await shell(n, 'mount --bind /dev/null /etc/resolv.conf');
    }
    return () => machines.close();
  });

  function startCopy(n: number, options: object, folder = app) {
    const data = folder === app ? TEMPORARY : {};
    const copy = [join(folder, 'copy.cjs'), JSON.stringify({ secret: SECRET, ...data, ...options })];
    return start(folder, 'nsenter', [...machines.on(n), process.execPath, ...copy]);
  }

  it('form a cluster if each has its own name at 127.0.1.1', async () => {
    for (const n of ALL) {
      writeFileSync(hostsOf(n), ALL.map((m) => `${m === n ? '127.0.1.1' : `10.0.0.${m}`} web${m}\n`).join(''));
      startCopy(n, { peers: 'web1,web2,web3' });
    }
    expect(await addresses()).toEqual(ALL.map((n) => `10.0.0.${n}:7380`));
  });

  it.each(['with', 'without'])('%s IPv4 form a cluster by an IPv6 name that appears late', async (ipv4) => {
    for (const n of ALL) {
      await shell(n, `ip address add fd00::${n}/64 dev eth0 nodad`);
      if (ipv4 === 'without') await shell(n, 'ip -4 address flush dev eth0');
      startCopy(n, { peers: 'dns:app.internal', expectedCopies: 3 });
    }
    await waitUntil('all have joined', () => notes('joined').length === 3);
    for (const n of ALL) writeFileSync(hostsOf(n), ALL.map((m) => `fd00:0::${m} app.internal\n`).join(''));
    expect(await addresses()).toEqual(ALL.map((n) => `[fd00::${n}]:7380`));
  });

  it('form a cluster with a read-only root, and the 64 MiB of /dev/shm that a container has', async () => {
    const mounts = [
      `mount --bind $NOTES $NOTES; mount -t tmpfs -o size=64m none /dev/shm`,
      'for path in / /tmp $TMPDIR; do mount -o remount,bind,ro $(findmnt -no TARGET -T $path | tail -n 1); done',
    ];
    for (const n of ALL) {
      await shell(n, mounts.join(';'));
      startCopy(n, { peers: ALL.map((m) => `10.0.0.${m}`) });
    }
    await expectStarts(3);
    expect((await shell(1, 'ls /dev/shm')).stdout).toContain('understudy-');
  });

  it.skipIf(lacksReleases())(
    'keep their data in a rollout from the previous release that begins a rotation, and in its rollback',
    { timeout: 900_000 },
    async () => {
      const previous = mkdtempSync(join(home, 'previous-'));
      mkdirSync(join(previous, 'node_modules/@understudy'), { recursive: true });
      symlinkSync(await lastRelease(), join(previous, 'node_modules/@understudy/embedded'));
      cpSync(join(FIXTURES, 'copy.cjs'), join(previous, 'copy.cjs'));
      const peers = ALL.map((n) => `10.0.0.${n}`);
      const copies = ALL.map((n) => startCopy(n, { peers }, previous));
      let { length: starts } = await expectStarts(3);
      const rotating = { peers, secret: 'the next secret of this test', previousSecret: SECRET };
      for (const [options, folder] of [
        [rotating, app],
        [{ peers }, previous],
      ] as const) {
        for (const [at, copy] of copies.entries()) {
          copy.kill('SIGINT');
          await once(copy, 'exit');
          copies[at] = startCopy(at + 1, options, folder);
          await expectStarts(++starts);
        }
      }
    },
  );
});
