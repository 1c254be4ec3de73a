/** Builds the image, and runs the services of the compose file in it. The tests of the cluster are steps of one story. */
import { execFileSync } from 'node:child_process';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { lacks, type ServerProcess } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { childOf } from '../../src/children.js';
import { buildImage, type Image } from '../../src/container-image.js';
import { Containers } from '../../src/containers.js';
import { deployText } from '../../src/deploy-files.js';
import { lacksRoot } from '../../src/lacks-root.js';

interface Service {
  readonly command: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
  readonly volumes: readonly string[];
  readonly mem_limit: string;
  readonly healthcheck: { readonly test: readonly string[] };
}

const MIB = 2 ** 20;
const BUILD_MS = 600_000;
const PATIENCE = { timeout: 100_000, interval: 1000 };
const { services } = parse(deployText('container/compose.yml'), { merge: true }) as {
  services: Record<string, Service>;
};
const HOSTS = Object.keys(services);

describe.skipIf(lacks('buildah', 'unshare', 'ip') || lacksRoot('the image'))('the image', () => {
  let directory: string;
  let image: Image;
  let containers: Containers;
  const servers = new Map<string, ServerProcess>();

  beforeAll(async () => {
    directory = await mkdtemp(join(tmpdir(), 'container-'));
    image = await buildImage(directory);
    containers = new Containers(image, directory);
    await containers.connect(HOSTS);
  }, BUILD_MS);

  afterAll(async () => {
    await containers?.stop();
    await rm(directory, { recursive: true, force: true });
  });

  function up(host: string): void {
    const { command, environment, mem_limit, volumes } = services[host] as Service;
    expect(volumes).toEqual([`${host}:${image.config.WorkingDir}`]);
    const memoryBytes = Number(mem_limit.replace(/m$/, '')) * MIB;
    const whole = [...image.config.Entrypoint, ...command];
    servers.set(host, containers.start({ host, command: whole, environment, memoryBytes }));
  }

  async function signal(host: string, name: NodeJS.Signals): Promise<number | null> {
    const server = servers.get(host) as ServerProcess;
    process.kill(await childOf(server.pid), name);
    return (await server.exited()).code;
  }

  /** Resolves with the output; rejects if the command fails. */
  async function exec(host: string, command: readonly string[], memoryBytes = 512 * MIB): Promise<string> {
    const started = containers.start({ host, command, memoryBytes });
    if ((await started.exited()).code !== 0) throw new Error(`${command.join(' ')}: ${started.output}`);
    return started.output;
  }

  const logged = (host: string, text: string) => expect.poll(() => servers.get(host)?.output, PATIENCE).toContain(text);
  const read = (host: string) => exec(host, ['ctl', 'get', '--print-value-only', 'greeting']);

  async function voters(): Promise<string[]> {
    const { members } = JSON.parse(await exec('n2', ['ctl', 'member', 'list', '--write-out=json'])) as {
      members: { name: string; isLearner?: boolean }[];
    };
    return members.flatMap(({ name, isLearner }) => (isLearner === true ? [] : [name])).sort();
  }

  it('has less than 15 MiB besides Node and its libraries', () => {
    const mib = (path: string): number => Number.parseInt(execFileSync('du', ['-sb', path]).toString(), 10) / MIB;
    const [all, node] = [mib(image.root), mib(join(image.root, 'usr/local/bin/node')) + mib(join(image.root, 'lib'))];
    console.info(`the image has ${all.toFixed(1)} MiB, of which Node ${process.version} is ${node.toFixed(1)}`);
    expect(all - node).toBeLessThan(15);
  });

  it('runs its command as process 1, not as root, and with nothing to write to but the volume', async () => {
    const writable =
      "(path) => { try { fs.rmdirSync(fs.mkdtempSync(path + '/x')); return true } catch { return false } }";
    const facts = `JSON.stringify([process.pid, process.getuid(), ['.', '/tmp'].filter(${writable})])`;
    expect(JSON.parse(await exec('n1', ['node', '-p', facts]))).toEqual([1, 65532, ['.']]);
  });

  it.each([512, 1024, 4096])('has about half of %i MiB as its heap', async (mib) => {
    const limit = Number(await exec('n1', ['node', '-p', 'v8.getHeapStatistics().heap_size_limit'], mib * MIB));
    expect(limit / (mib * MIB)).toBeGreaterThanOrEqual(0.5);
    expect(limit / (mib * MIB)).toBeLessThan(0.7);
  });

  it('ends at SIGTERM while it waits for the other founders', async () => {
    up('n1');
    await logged('n1', 'asking the other machines');
    expect(await signal('n1', 'SIGTERM')).toBe(0);
  });

  it('makes three voters and a standby of the compose file, which pass its health check', async () => {
    for (const host of HOSTS) up(host);
    for (const host of HOSTS) await logged(host, 'ready to serve client requests');
    await logged('n4', 'registered as a standby');
    // Half of the container's memory, less 80 MiB.
    await logged('n1', `"totalBytes":${176 * MIB}`);
    expect(await voters()).toEqual(['n1', 'n2', 'n3']);
    for (const host of HOSTS) await exec(host, (services[host] as Service).healthcheck.test.slice(1));
    await exec('n4', ['ctl', 'put', 'greeting', 'hello']);
    expect(await read('n1')).toBe('hello');
  });

  it('replaces a killed voter by the standby', async () => {
    await signal('n1', 'SIGKILL');
    await expect.poll(voters, PATIENCE).toEqual(['n2', 'n3', 'n4']);
  });

  it('ends at SIGTERM with code 0, and has its data after the next start', async () => {
    const left = ['n2', 'n3', 'n4'];
    expect(await Promise.all(left.map((host) => signal(host, 'SIGTERM')))).toEqual([0, 0, 0]);
    for (const host of left) up(host);
    await logged('n4', 'ready to serve client requests');
    await expect.poll(() => read('n4'), PATIENCE).toBe('hello');
  });

  it('runs from a read-only cluster folder, and refuses its data without the folder', async () => {
    await Promise.all(['n2', 'n3', 'n4'].map((host) => signal(host, 'SIGTERM')));
    await exec('n1', ['ctl', 'init', 'cluster', '--machines=n1']);
    const withFolder = (host: string, command: readonly string[]) =>
      containers.start({
        ...{ host, command, memoryBytes: 512 * MIB },
        environment: { UNDERSTUDY_CLUSTER_DIR: '/cluster' },
        mounts: [{ source: join(directory, 'n1/cluster'), target: '/cluster', readOnly: true }],
      });
    const serve = [...image.config.Entrypoint, '--data-dir=secured'];
    for (const host of ['n1', 'n2']) servers.set(host, withFolder(host, serve));
    expect(await withFolder('n1', ['ctl', 'bootstrap']).exited()).toMatchObject({ code: 0 });
    await logged('n2', 'registered as a standby');
    const status = async (): Promise<string> => {
      const ctl = withFolder('n2', ['ctl', 'status']);
      await ctl.exited();
      return ctl.output;
    };
    await expect.poll(status, PATIENCE).toContain('Security: closed');
    await signal('n1', 'SIGTERM');
    await expect(exec('n1', serve)).rejects.toThrow('--cluster-dir: the flag is missing');
  });
});
