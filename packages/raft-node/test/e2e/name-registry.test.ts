// The example that composes the single packages, as a user installs it, on machines that are real processes.
import { execFile } from 'node:child_process';
import { copyFile, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { freePorts, ServerProcess, waitUntil } from '@understudy/testbed';
import { expect, onTestFinished, test } from 'vitest';

const ROOT = join(import.meta.dirname, '../../../..');
const EXAMPLE = join(ROOT, 'examples/name-registry');
const IDS = [1, 2, 3, 4, 5];

const run = promisify(execFile);

async function temporaryFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'understudy-names-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

/** Resolves with the folder. No install script runs. */
async function install(): Promise<string> {
  const cwd = await temporaryFolder();
  const { dependencies } = JSON.parse(await readFile(join(EXAMPLE, 'package.json'), 'utf8'));
  const filters = Object.keys(dependencies).map((name) => `--filter-prod=${name}...`);
  const pack = [...filters, 'pack', '--config.ignore-scripts=true', '--pack-destination', cwd];
  await run(join(ROOT, 'node_modules/.bin/pnpm'), pack, { cwd: ROOT });
  const tarballs = (await readdir(cwd)).map((file) => `./${file}`);
  await writeFile(join(cwd, 'package.json'), '{ "type": "module" }');
  await run('npm', ['install', '--no-audit', '--no-fund', '--ignore-scripts', ...tarballs], { cwd });
  await copyFile(join(EXAMPLE, 'registry.ts'), join(cwd, 'registry.ts'));
  return cwd;
}

async function machinesIn(folder: string, programFolder = folder) {
  const [ports, peerPorts] = [await freePorts(IDS.length), await freePorts(IDS.length)];
  const MACHINES = JSON.stringify(Object.fromEntries(IDS.map((id) => [id, `http://127.0.0.1:${peerPorts[id - 1]}`])));
  const all = IDS.map((id) => {
    const child = new ServerProcess(process.execPath, [join(programFolder, 'registry.ts')]);
    const [PORT, DIRECTORY] = [String(ports[id - 1]), join(folder, String(id))];
    async function request<Answer>(method: string, name: string, body: string | null = null): Promise<Answer> {
      const response = await fetch(`http://127.0.0.1:${PORT}/${name}`, { method, body });
      if (!response.ok) throw new Error(await response.text());
      return (await response.json()) as Answer;
    }
    return {
      child,
      start: () =>
        child.start([], { ID: String(id), PORT, DIRECTORY, MACHINES, CLUSTER_SECRET: 'a secret of the test' }),
      claim: (name: string, owner: string) =>
        waitUntil(`${name} is claimed`, () => request<string>('PUT', name, owner)),
      owner: (name: string) => waitUntil(`${name} is read`, () => request<string>('GET', name)),
      status: () => request<{ leader: number; voters: number[] }>('GET', ''),
    };
  });
  onTestFinished(async ({ task }) => {
    for (const { child } of all) {
      if (task.result?.state === 'fail') console.error(child.output);
      await child.stop();
    }
  });
  return (id: number) => all[id - 1] as (typeof all)[number];
}

test('a machine without a secret names the variable', async () => {
  const env = { ID: '1', DIRECTORY: await temporaryFolder() };
  await expect(run(process.execPath, [join(EXAMPLE, 'registry.ts')], { env })).rejects.toMatchObject({
    stderr: expect.stringContaining('Error: set CLUSTER_SECRET'),
  });
});

test('a standby refers its callers to another machine', async () => {
  const standby = (await machinesIn(await temporaryFolder(), EXAMPLE))(4);
  standby.start();
  // A refused connection is a TypeError.
  const refusal = () => standby.status().catch((error: Error) => !(error instanceof TypeError) && error.message);
  expect(await waitUntil('it answers', refusal)).toContain('this machine stands by');
});

test('standbys replace two lost leaders, and every claim stays', { timeout: 600_000 }, async () => {
  const machine = await machinesIn(await install());
  for (const id of IDS) machine(id).start();
  let voters = [1, 2, 3];
  const lost: number[] = [];
  const claims = new Map<string, string>();

  for (const round of ['first', 'second']) {
    claims.set(`before-${round}`, await machine(voters[0] as number).claim(`before-${round}`, 'alice'));
    const { leader } = await waitUntil('a leader is known', machine(voters[0] as number).status);
    await machine(leader).child.end('SIGKILL');
    lost.push(leader);
    const survivor = machine(voters.find((id) => id !== leader) as number);
    claims.set(`during-${round}`, await survivor.claim(`during-${round}`, 'bob'));
    ({ voters } = await waitUntil('a standby has the vote', async () => {
      const status = await survivor.status();
      return !status.voters.includes(leader) && status;
    }));
    expect(voters).toHaveLength(3);
    // A voter that has not applied the end of the replacement would still need a majority of the former voters.
    for (const id of voters) expect((await waitUntil('it is up to date', machine(id).status)).voters).toEqual(voters);
  }

  expect(voters).toEqual(IDS.filter((id) => !lost.includes(id)));
  expect([...claims.values()]).toEqual(['alice', 'bob', 'alice', 'bob']);
  const [third, ...remaining] = voters as [number, ...number[]];
  await machine(third).child.end('SIGKILL');
  for (const id of remaining) for (const [name, owner] of claims) expect(await machine(id).owner(name)).toBe(owner);

  // The first lost voter returns with its disk, and takes the place of the third.
  const returned = lost[0] as number;
  machine(returned).start();
  await waitUntil('it votes again', async () =>
    (await machine(remaining[0] as number).status()).voters.includes(returned),
  );
  expect(await machine(returned).claim('during-second', 'carol')).toBe('bob');
});
