// The tool against a real etcd.
import { join } from 'node:path';
import { lacks, TestCluster, waitUntil } from '@understudy/testbed';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import { capture } from '../capture.js';

describe.skipIf(lacks('etcd'))('at an etcd', { tags: ['slow'] }, () => {
  let cluster: TestCluster;
  beforeAll(async () => {
    cluster = await TestCluster.start({ kind: 'etcd', voters: 1 });
  });
  afterAll(() => cluster?.stop());

  const run = (...args: string[]) => capture([`--endpoints=${cluster.endpoints[0]}`, '--command-timeout=20s', ...args]);

  async function ctl(...args: string[]): Promise<string> {
    const { code, stdout, stderr } = await run(...args);
    expect(code, stderr).toBe(0);
    return stdout;
  }

  it('keys, locks and snapshots work', async () => {
    await ctl('put', 'a', '1');
    expect(await ctl('get', 'a')).toBe('a\n1\n');
    expect(await ctl('lock', 'l', 'echo', 'held')).toBe('held\n');
    const file = join(cluster.directory, 'snapshot');
    await ctl('snapshot', 'save', file);
    expect(JSON.parse(await ctl('snapshot', 'status', file, '-w=json'))).toMatchObject({ revision: 4 });
  });

  it.each(['status', 'events', 'policy get', 'migrate status', 'pause --dry-run'])(
    '%s says that it needs Understudy',
    async (command) => {
      const { code, stderr } = await run(...command.split(' '));
      expect(code).not.toBe(0);
      expect(stderr).toContain('is an etcd');
    },
  );

  it('a voter that would end the quorum is refused', async () => {
    const refused = await run('member', 'add', 'n2', '--peer-urls=http://127.0.0.1:1');
    expect(refused).toMatchObject({ code: 1, stderr: expect.stringMatching(/no quorum.*--learner.*--voter/) });
    expect(await ctl('member', 'list')).not.toContain('unstarted');
  });

  it('--voter adds such a voter, and says that it counts at once', async () => {
    const single = await TestCluster.start({ kind: 'etcd', voters: 1 });
    onTestFinished(async () =>
      single
        .member('n1')
        .process.end('SIGKILL')
        .then(() => single.stop()),
    );
    const words = ['member', 'add', 'n2', '--voter', '--peer-urls=http://127.0.0.1:1', '--command-timeout=20s'];
    const added = await capture([`--endpoints=${single.endpoints}`, ...words]);
    expect(added).toMatchObject({ code: 0, stderr: expect.stringContaining('as a voter at once') });
  });

  it("a learner is added with etcd's environment, and is promoted and made the leader by its exact id", async () => {
    const learner = await cluster.prepareMember('n2');
    expect(await ctl('member', 'add', 'n2', '--learner', `--peer-urls=${learner.peerUrl}`)).toContain('ETCD_NAME="n2"');
    learner.process.start();
    const { id } = await waitUntil('it runs', () => cluster.status(learner));
    expect(await ctl('member', 'list', '-w=json')).toContain(`"ID":${id},`);
    await waitUntil('it is promoted', () => ctl('member', 'promote', BigInt(id).toString(16)));
    await ctl('move-leader', BigInt(id).toString(16));
    expect(await cluster.leader()).toBe(learner);
  });
});
