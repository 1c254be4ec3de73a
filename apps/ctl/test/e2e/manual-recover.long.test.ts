// Runs the commands of the manual's pages on upgrades and recovery, on machines with a network of their own.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Block, LAST_RELEASE, lacks, lacksReleases, releasedServer } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import manifest from '../../package.json' with { type: 'json' };
import {
  blocksOf,
  deploy,
  describeManual,
  Operator,
  read,
  START_PLAIN,
  START_VOTERS,
  threeVoters,
  withFolder,
} from './manual.js';

/** Up to `count` values of 1 MB that do not compress. Ends with the first put that fails. */
const putLarge = (prefix: string, count: number): string => `
  for i in $(seq ${count}); do
    printf '{"key": "%s", "value": "%s"}' $(printf ${prefix}$i | base64) $(head -c 1000000 /dev/urandom | base64 -w 0) |
      curl -s --fail-with-body -d @- http://127.0.0.1:2379/v3/kv/put
  done`;

const VOTERS = [1, 2, 3];
const DATA_DIR = '/var/lib/understudy';
const BACKUP_FLAGS = '--backup-url file:///var/backups/understudy/prod --backup-key-file backup.key';

/** A cluster of the manual, and what the pages tell its operator to change in their commands. */
interface Setup {
  readonly name: string;
  readonly isSkipped: boolean;
  /** The usual command of a voter. */
  readonly start: string;
  create(): Promise<Operator>;
  adapt(commands: string): string;
}

const FOLDER: Setup = {
  name: 'with a cluster folder',
  isSkipped: false,
  start: START_VOTERS,
  create: () => threeVoters(5),
  adapt: (commands) => commands,
};

/** The differences that the reference lists for a cluster without a folder. */
function withoutFolder(commands: string, start: string): string {
  const [peer] = start.match(/https?:\/\/10\.0\.0\.1:2380/) ?? [];
  const own = start.replace(/^# on .*\n/, '');
  const joining = own
    .replace(/--bootstrap-expect 3 --join \S+/, `--join ${peer}`)
    .replace('name=n1', 'name=$(hostname)');
  // The guide starts the restored machine in zone a, and the others in zone b.
  return commands
    .replace(/^sudo .*--no-start\n/m, '')
    .replace(/^sudo ctl .* service install --zone (.)/m, (_, zone) => (zone === 'a' ? own : joining))
    .replace(/sudo (-u understudy )?| -o understudy|--cluster-dir \S+ (\\\n +)?/g, '')
    .replaceAll(DATA_DIR, () => '$(hostname).understudy')
    .replace('--endpoints 127', '--endpoints http://127')
    .replace(/ \\\n +(?=--bump)/, ' ')
    .replace(/^ctl backup (list|verify|restore)/gm, `$& ${BACKUP_FLAGS}`)
    .replace(/^ctl \w+ restore.*/m, `$& --name n1 --initial-advertise-peer-urls ${peer} --initial-cluster n1=${peer}`);
}

const PLAIN: Setup = {
  name: 'without TLS',
  isSkipped: false,
  start: START_PLAIN,
  create: () => threeVoters(5, START_PLAIN),
  adapt: (commands) => withoutFolder(commands, START_PLAIN),
};

const [, CERTIFICATES = '', START_WITH_TLS = '', USERS = ''] = blocksOf('reference/own-setup.md').map(
  ({ commands }) => commands,
);
const SECURE: Setup = {
  name: 'with TLS and authentication',
  isSkipped: lacks('openssl'),
  start: START_WITH_TLS,
  async create() {
    const operator = await Operator.of(5);
    for (const commands of [CERTIFICATES, START_WITH_TLS, USERS]) await operator.follow(commands);
    await operator.run(1, 'for n in 2 3 5; do scp root.password 10.0.0.$n:; done');
    await operator.run(1, this.adapt('ctl put hello world'));
    return operator;
  },
  adapt: (commands) =>
    withoutFolder(commands, START_WITH_TLS).replace(
      /^ctl /m,
      'export UNDERSTUDYCTL_CACERT=ca.crt UNDERSTUDYCTL_USER=root:$(cat root.password)\n$&',
    ),
};

/** Like `read`, with the commands for that setup. */
function readFor(setup: Setup, page: string, heading: string): () => Block {
  const next = read(page, heading);
  return () => {
    const block = next();
    const output = setup === FOLDER ? block.output : block.output?.replace(DATA_DIR, 'n1.understudy');
    return { ...block, commands: setup.adapt(block.commands), output };
  };
}

const withFlags = (commands: string, flags: string): string => `${commands.trimEnd()} ${flags}`;

/** Returns the flags that the servers have gained. */
async function enableBackups(operator: Operator, setup: Setup): Promise<string> {
  const flags = setup === FOLDER ? '' : BACKUP_FLAGS;
  const edit = "sed -i 's/^#\\(backup-url.*\\)/\\1\\/prod/' cluster/understudy.yaml";
  for (const n of [...VOTERS, 5])
    await operator.run(n, setup === FOLDER ? edit : `echo ${'5a'.repeat(32)} > backup.key`);
  for (const n of VOTERS) {
    await operator.server(n).stop();
    await operator.follow(withFlags(setup.start, flags), { on: [n] });
  }
  await operator.sees(1, /last good/, setup.adapt('ctl backup status'));
  return flags;
}

/** Afterwards no server runs, n2 has its old data, and n3 has none. */
async function loseTwoVoters(operator: Operator, setup: Setup): Promise<void> {
  await Promise.all([2, 3].map((n) => operator.server(n).end('SIGKILL')));
  await operator.run(3, setup.adapt(`sudo rm -r ${DATA_DIR}`));
  await (setup === FOLDER ? operator.follow(read('disasters.md', 'Stop all servers')()) : operator.server(1).stop());
}

async function startNewCluster(operator: Operator, setup: Setup, flags = ''): Promise<void> {
  const next = readFor(setup, 'disasters.md', 'Start the new cluster');
  await operator.follow(withFlags(next().commands, flags));
  await operator.follow(next());
  await operator.follow(withFlags(next().commands, flags));
  await operator.follow(next());
  await expectRestoredKey(operator, setup);
}

/** The old versions free too little, so the operator deletes keys and runs the commands again. */
async function freeSpace(operator: Operator, block: Block): Promise<void> {
  await operator.attempt(1, block.commands);
  await operator.run(1, 'ctl del --prefix old/');
  await operator.follow(block);
}

async function expectRestoredKey(operator: Operator, { adapt }: Setup): Promise<void> {
  await operator.sees(3, /^hello\nworld\n/, adapt('ctl get hello'));
  expect((await operator.attempt(2, adapt('ctl get hello --rev 3'))).stderr).toContain('has been compacted');
}

/** What the status says while the machines `waiting` still run the release `former`. */
function releasesLine(former: string, waiting: readonly number[], all: readonly number[]): RegExp {
  // This code has the number of the last release until it is released itself.
  if (waiting.length === 0 || former === manifest.version)
    return new RegExp(`All machines run Understudy ${manifest.version}`);
  const names = (machines: readonly number[]): string => `n${machines.toSorted().join(', n')}`;
  const upgraded = all.filter((n) => !waiting.includes(n));
  return new RegExp(`Releases: ${former} on ${names(waiting)}; ${manifest.version} on ${names(upgraded)}\\.`);
}

describeManual('upgrades and recovery', () => {
  it.skipIf(lacksReleases())('upgrades from the last release, and rolls back', async () => {
    const former = await releasedServer(LAST_RELEASE);
    const operator = await Operator.of(3);
    const next = read('upgrade.md', 'Upgrade');
    const [upgrade, mayStop] = [next().commands, next()];
    const goBack = read('upgrade.md', 'Roll back')().commands;
    async function install(n: number, block: string, release: 'this' | 'last'): Promise<void> {
      const asked = await operator.run(n, `sudo() { echo "$@"; }\n${block}`);
      expect(asked).toContain(release === 'this' ? `-${manifest.version}.tgz` : '.tgz');
      if (release === 'this') operator.installed.delete(n);
      else operator.installed.set(n, former);
      await (n === 2 ? operator.follow(mayStop) : operator.run(n, mayStop.commands.replace('n2', `n${n}`)));
      await operator.server(n).stop();
      await operator.follow(START_PLAIN, { on: [n] });
      await operator.run(n, `ctl put count/${operator.process(n).pid} x`);
    }
    for (const n of [1, 2, 3]) operator.installed.set(n, former);
    await operator.follow(START_PLAIN);

    for (const n of [1, 2, 3]) await install(n, upgrade, 'this');
    await operator.sees(1, /the cluster has version \d+, not yet \d+/);
    for (const n of [3, 1, 2]) await install(n, goBack, 'last');
    expect(await operator.run(1, 'ctl status')).not.toContain('not yet');
    expect(JSON.parse(await operator.run(1, 'ctl get count/ --prefix -w json'))).toMatchObject({ count: 6 });
  });

  it.skipIf(lacksReleases() || SECURE.isSkipped)(
    'upgrades a secured cluster with no refused call and no problem',
    async () => {
      const former = await releasedServer(LAST_RELEASE);
      const { version } = JSON.parse(readFileSync(join(former, '../../package.json'), 'utf8'));
      const operator = await Operator.of(5);
      const machines = [4, 1, 2, 3];
      const start = withFlags(START_WITH_TLS, '--trusted-ca-file ca.crt');
      const ctl = 'ctl --cacert ca.crt --cert n5.crt --key n5.key --endpoints';
      for (const n of machines) operator.installed.set(n, former);
      await operator.follow(CERTIFICATES);
      await operator.follow(start, { on: machines });
      for (const n of machines) {
        operator.installed.delete(n);
        await operator.server(n).stop();
        await operator.follow(start, { on: [n] });
        // The only note is that the cluster version has not risen yet.
        const isHealthy =
          /^(?!.*PROBLEMS\n(?! {2}the cluster has version [^\n]*(\n {4}[^\n]*)*\n\n)).*Healthy.*n4 +standby +ready/s;
        await operator.sees(5, isHealthy, `${ctl} 10.0.0.1:2379 status`);
        await operator.sees(
          5,
          releasesLine(version, [...operator.installed.keys()], machines),
          `${ctl} 10.0.0.1:2379 status`,
        );
        for (const at of machines) await operator.run(5, `${ctl} 10.0.0.${at}:2379 put hello ${n}`);
        // The new release then leads machines of the former one.
        await operator.run(5, `${ctl} 10.0.0.1:2379,10.0.0.2:2379,10.0.0.3:2379 move-leader n1`);
      }
      await operator.sees(5, /Security: closed/, `${ctl} 10.0.0.4:2379 status`);
    },
  );

  for (const setup of [FOLDER, PLAIN, SECURE]) {
    describe.skipIf(setup.isSkipped)(setup.name, () => {
      it('recovers a lost quorum', async () => {
        const operator = await setup.create();
        await loseTwoVoters(operator, setup);

        const next = readFor(setup, 'disasters.md', 'Recover a lost quorum');
        await operator.follow(next());
        await operator.follow(next());
        await startNewCluster(operator, setup);
        await operator.server(1).end('SIGKILL');
        await operator.sees(3, /^hello\nworld\n/, setup.adapt('ctl get hello'));
      });

      it('backs up, runs a drill, and restores', async () => {
        const operator = await setup.create();
        const flags = await enableBackups(operator, setup);
        const check = readFor(setup, 'backup.md', 'Check the backups');
        // Any member may write the backups, and the restarts decide how many there are.
        await operator.follow(check(), { varies: [/\bn\d\b/], repeat: true });
        await operator.follow(check(), { varies: [/\| +\d+( to \d+)? (?=\|)/] });

        const drill = readFor(setup, 'backup.md', 'Run a restore drill');
        const start = drill();
        await operator.follow(setup === FOLDER ? start : read('reference/own-setup.md', 'Run a restore drill')());
        await operator.follow(drill());

        await loseTwoVoters(operator, setup);
        const dryRun = setup.adapt((blocksOf('disasters.md', 'Recover a lost quorum')[0] as Block).commands);
        const compare = withFlags(dryRun, `${flags.match(/--backup-url \S+/) ?? ''}`);
        expect(await operator.run(1, compare)).toMatch(/^backups: not newer/m);
        await operator.follow(readFor(setup, 'disasters.md', 'Restore a backup')(), {
          varies: [/\d users? and \w+ policy/],
        });
        await startNewCluster(operator, setup, flags);
        await operator.sees(1, /has uploaded/, setup.adapt('ctl backup now'));
      });

      it('saves and restores a snapshot file', async () => {
        const operator = await setup.create();
        await operator.follow(readFor(setup, 'backup.md', 'Snapshot files')());
        await operator.run(1, setup.adapt('ctl put hello later'));
        await loseTwoVoters(operator, setup);

        await operator.follow(readFor(setup, 'disasters.md', 'Restore a snapshot file')());
        await startNewCluster(operator, setup);
      });
    });
  }

  it('undoes a delete', async () => {
    const operator = await threeVoters(3, START_PLAIN);
    await operator.run(1, 'for n in 1 2 3; do ctl put jobs/$n old; done; ctl del jobs/ --prefix; ctl put jobs/2 newer');
    await operator.follow(read('disasters.md', 'Undo a delete')());
    expect(await operator.run(2, 'ctl get jobs/ --prefix --print-value-only')).toBe('old\nnewer\nold\n');
  });

  it('restores a backup onto new addresses, once the folder lists them', async () => {
    const operator = await withFolder(6, { backups: true });
    await deploy(operator);
    await operator.run(1, 'ctl put hello world');
    await operator.sees(1, /has uploaded/, 'ctl backup now');
    await Promise.all(VOTERS.map((n) => operator.server(n).end('SIGKILL')));

    const restore = read('disasters.md', 'Restore a backup')().commands;
    expect((await operator.attempt(4, restore)).stderr).toContain('must name this machine');
    await operator.run(1, "sed -i 's/^machines.*/machines: [10.0.0.4, 10.0.0.5, 10.0.0.6]/' cluster/understudy.yaml");
    await operator.copyFolder();
    await operator.run(5, restore);
    await operator.follow(START_VOTERS, { on: [4, 5, 6] });
    await operator.sees(1, /Healthy.*3 of 3 voters answer.*Security: closed/s);
    await expectRestoredKey(operator, FOLDER);
  });

  it('restores all voters at once', async () => {
    const operator = await threeVoters(3, START_PLAIN);
    await operator.run(1, 'ctl snapshot save backup.db; scp backup.db 10.0.0.2:; scp backup.db 10.0.0.3:');
    await operator.run(1, 'ctl put hello later');
    await loseTwoVoters(operator, PLAIN);

    await operator.follow(read('reference/backup.md')());
    await operator.follow(START_PLAIN);
    await operator.sees(1, /3 of 3 voters answer/);
    await expectRestoredKey(operator, PLAIN);
  });

  it('frees space if the quota is full', async () => {
    const operator = await Operator.of(3);
    const next = read('troubleshooting.md', 'Out of space');
    await operator.follow(`export UNDERSTUDY_QUOTA_BACKEND_BYTES=3000000\n${START_PLAIN}`, { on: [1, 2, 3] });
    expect((await operator.attempt(1, putLarge('old/', 5))).stdout).toContain('mvcc: database space exceeded');

    await operator.follow(next(), { repeat: true });
    await freeSpace(operator, next());
    await operator.sees(1, /^OK\n/, 'ctl put hello world');
    await operator.run(1, putLarge('new/', 1));
  });

  it('frees space if a disk is full', async () => {
    const operator = await Operator.of(3);
    const next = read('troubleshooting.md', 'Out of space');
    // So large that only the deleted keys make room for it again.
    const start = `export UNDERSTUDY_BALLAST_BYTES=${32 * 2 ** 20}\n${START_PLAIN}`;
    await operator.run(1, 'mkdir n1.understudy; mount -t tmpfs -o size=200m none n1.understudy');
    await operator.follow(start, { on: [1, 2, 3] });
    await operator.run(1, putLarge('old/', 45));
    expect((await operator.attempt(1, 'cat /dev/zero > n1.understudy/other-files')).stderr).toContain('No space');
    for (let i = 0; operator.process(1).running && i < 30; i++) await operator.attempt(1, putLarge(`old/${i}-`, 1));
    expect(operator.process(1).running).toBe(false);
    expect(await operator.process(1).exited()).toMatchObject({ code: 1 });
    expect(operator.server(1).output).toMatch(/the disk of \S+ is full/);
    await operator.follow(start, { on: [1] });

    await operator.sees(1, /DISK NOSPACE/, next().commands);
    await freeSpace(operator, next());
    await operator.sees(1, /^OK\n/, 'ctl put hello world');
  });
});
