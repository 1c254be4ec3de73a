// A restore drill beside a running cluster, on a machine that the folder lists.
import { appendFileSync, cpSync, existsSync, readdirSync } from 'node:fs';
import { whyNoMachines } from '@understudy/testbed';
import { describe, expect, it } from 'vitest';
import { FolderHosts } from './folder-hosts.js';

const FOLDER = '--cluster-dir=cluster';
const DRILL = [FOLDER, '--drill'];
const LOCAL = '--endpoints=127.0.0.1:2379';

async function expectRefusal(hosts: FolderHosts, n: number, flags: string[], pattern: RegExp): Promise<void> {
  hosts.start(n, flags);
  await hosts.logs(n, pattern);
  expect(await hosts.server(n).exited()).toMatchObject({ code: 1 });
}

describe.skipIf((await whyNoMachines()) !== undefined)('a restore drill', { timeout: 300_000 }, () => {
  it('is as closed as the original, stays away from it, and stays a drill', async () => {
    const hosts = await FolderHosts.create(3, ['10.0.0.1', '10.0.0.2', '10.0.0.3']);
    const backups = hosts.pathOn(1, 'backups');
    for (const n of hosts.all) {
      const settings = `backup-url: file://${backups}\ndata-dir: ${hosts.pathOn(n, 'real')}\n`;
      appendFileSync(hosts.pathOn(n, 'cluster', 'understudy.yaml'), settings);
    }
    await hosts.deploy();
    await hosts.sees(1, 'backup now', /has uploaded/);
    await hosts.kill(1, 2, 3);
    const files = (): unknown => readdirSync(backups, { recursive: true }).sort();
    const before = files();
    // It counts the connections to the peer port of a listed machine, until it is asked from there.
    const counter = `let calls = 0;
      require('net').createServer((socket) => {
        if (socket.remoteAddress !== '127.0.0.1') return void (calls++, socket.destroy());
        console.log(calls);
        process.exit();
      }).listen(2380, '0.0.0.0');`;
    const counted = hosts.run(1, process.execPath, '-e', counter);

    hosts.start(3, DRILL);
    await hosts.expectOldData([3]);
    await hosts.sees(3, `${LOCAL} put hello changed`, /OK/);
    await hosts.seesWithoutFolder(
      3,
      '--endpoints=https://127.0.0.1:2379 --cacert=cluster/ca.crt get hello',
      /user name is empty/,
    );
    const { stdout: listening } = await hosts.run(3, 'ss', '-Hltn');
    expect(listening.match(/\S+(?=:\d+ )/g)).toEqual(['127.0.0.1', '127.0.0.1']);
    await hosts.server(3).stop();
    hosts.start(3, DRILL);
    await hosts.sees(3, `${LOCAL} get hello`, /changed/);
    await hosts.logs(3, /restores nothing/);
    await hosts.server(3).stop();
    await hosts.run(1, process.execPath, '-e', "require('net').connect(2380, '127.0.0.1').on('error', () => {})");
    expect((await counted).stdout).toBe('0\n');
    expect(files()).toEqual(before);

    const copy = '--data-dir=drill.understudy';
    for (const flags of [[copy], [copy, FOLDER], [copy, FOLDER, '--force-new-cluster']])
      await expectRefusal(hosts, 3, flags, /is the copy of a restore drill/);
    await expectRefusal(hosts, 3, [...DRILL, '--data-dir=real'], /belongs to a server that is no drill/);
    await expectRefusal(hosts, 3, [...DRILL, '--join=https://10.0.0.1:2380'], /cannot be combined with --join/);
    await expectRefusal(hosts, 3, ['--drill'], /needs --cluster-dir/);

    const restore = ['--data-dir=open', '--backup-restore=always', `--backup-restore-url=file://${backups}`];
    await expectRefusal(hosts, 3, [...restore, '--backup-key-file=cluster/backup.key'], /understudy --drill/);
    expect(existsSync(hosts.pathOn(3, 'open'))).toBe(false);
    cpSync(hosts.pathOn(3, 'cluster', 'backup.key'), hosts.pathOn(3, 'own.key'));
    hosts.start(3, [...restore, '--backup-key-file=own.key']);
    await hosts.logs(3, /ready to serve/);
    await hosts.server(3).stop();

    for (const n of hosts.all) hosts.start(n);
    await hosts.expectOldData(hosts.all);
  });
});
