/** How each program among the last release's examples is run, and what it must do. */
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { freePorts, TestCluster, waitUntil } from '@understudy/testbed';
import { expect, onTestFinished } from 'vitest';
import { run } from '../../../src/run.js';
import type { Program } from './program.js';
import { ROOT } from './project.js';

type Run = (program: Program) => Promise<void>;

/** A server of today, with `ctl` for it. */
async function startServer({ folder }: Program, ...flags: string[]) {
  const cluster = await TestCluster.start({ voters: 1, flags });
  onTestFinished(() => cluster.stop());
  const [endpoint = ''] = cluster.endpoints;
  const script = join(ROOT, 'apps/ctl/bin/understudyctl.js');
  const ctl = (...args: string[]) => run([process.execPath, script, `--endpoints=${endpoint}`, ...args], folder);
  return { port: Number(new URL(endpoint).port), ctl };
}

/** Writes a snapshot with one key, at revision 2, into the program's folder. */
async function saveSnapshot(program: Program, file: string) {
  const { ctl } = await startServer(program);
  await ctl('put', 'a', '1');
  await ctl('snapshot', 'save', file);
  return ctl;
}

/** Resolves to the JSON of the first successful answer. */
function ask(port: number | undefined, path: string, request?: RequestInit): Promise<unknown> {
  return waitUntil(`${path} succeeds`, async () => {
    const answer = await fetch(`http://127.0.0.1:${port}${path}`, request);
    if (!answer.ok) throw new Error(await answer.text());
    return answer.json();
  });
}

function prints(expected: string | RegExp, ...args: string[]): Run {
  return async (program) => expect(await program.start(args).output()).toMatch(expected);
}

function printsAsClient(expected: string): Run {
  return async (program) => {
    await program.replacePorts([2379], [(await startServer(program)).port]);
    await prints(expected)(program);
  };
}

export const RUNS: Readonly<Record<string, Run>> = {
  'apps/server/examples/embed.ts': prints('hello, you\nstopped\n'),
  'docs/clients.1.js': printsAsClient('invoice 1\ninvoice 2\n'),
  'docs/reference/clients.1.js': printsAsClient('light\n'),
  'packages/client/examples/basics.ts': printsAsClient('dark 2\nput config/theme light\nelected\n'),
  'packages/membership/examples/promote-when-safe.ts': prints(/wait: .*act: promote/s),
  'packages/membership/examples/replace-silent-voter.ts': prints(/reserve standby s1.*activate standby s1/s),
  'packages/mvcc/examples/watch-a-key.ts': prints('revision 2, version 1\nrevision 3, version 0\n'),
  'packages/protocol/examples/put.ts': prints('/etcdserverpb.KV/Put stage\nrevision 2\n'),
  'packages/raft-core/examples/three-members.ts': prints(/leads\n(member \d applies "hello"\n){3}/),
  'packages/state-machine/examples/apply.ts': prints('warden\n'),
  'packages/store/examples/roles.ts': prints('role/7 is intact\n'),
  'packages/transport-ws/examples/two-members.ts': prints(/1 received "hello from member 2"\n.*member 1"/),
  'packages/wal-level/examples/keep-a-log.ts': prints('entry 1 of term 1: hello\n'),

  'packages/backup/examples/to-snapshot.ts': async (program) => {
    const url = pathToFileURL(join(program.folder, 'backups')).href;
    const { ctl } = await startServer(program, `--backup-url=${url}`, '--backup-interval=1s');
    await ctl('put', 'a', '1');
    const printed = await waitUntil('the write is in a backup', () => program.start([url, 2, 'saved.db']).output());
    expect(printed).toMatch('1 keys of revision 2');
  },

  'packages/cluster/examples/counter.ts': async (program) => {
    const ports = await freePorts(3);
    await program.replacePorts([7001, 7002, 7003], ports);
    const members = ports.map((port) => program.start([port]));
    await Promise.race([
      waitUntil('all members are ready', () => members.every(({ printed }) => printed.stdout !== '')),
      ...members.map((member) => member.output()),
    ]);
    members[0]?.stdin.end('5\nget\n');
    expect(await members[0]?.output()).toMatch('the count is now 5\nthe count is 5\n');
  },

  'packages/data-dir/examples/restore.ts': async (program) => {
    await saveSnapshot(program, 'backup.db');
    // The upgrade notes name this change: a restore raises the revision.
    await prints(/^revision \d{13,}, keys: 1\n/)(program);
  },

  'packages/etcd-data/examples/copy.ts': async (program) => {
    const ctl = await saveSnapshot(program, 'saved.db');
    await ctl('snapshot', 'export', 'saved.db', 'etcd.db');
    await prints('revision 2, without 0 users\n', 'etcd.db', 'copy.db')(program);
  },

  'packages/raft-node/examples/count.ts': async (program) => {
    await program.replacePorts([23811, 23812, 23813], await freePorts(3));
    await prints('5\n10\n15\n[ 15, 15, 15 ]\n')(program);
  },

  'packages/rpc-server/examples/serve.ts': async (program) => {
    await program.replacePorts([23790], await freePorts(1));
    await prints('{"count":"7"}\n')(program);
  },

  'packages/text-files/examples/people.ts': prints('Grün\n'),

  'examples/job-queue/queue.test.ts': prints(/pass [1-9]/),

  'examples/job-queue/four-machines.ts': async (program) => {
    const ports = await freePorts(8);
    program.start(ports);
    const [, voter, , standby] = ports;
    await ask(standby, '/jobs', { method: 'POST', body: JSON.stringify({ id: '1', task: 'send mail' }) });
    expect(await ask(voter, '/jobs')).toMatchObject([{ id: '1', task: 'send mail' }]);
  },

  'examples/web-app/app.js': async (program) => {
    const [ports, clusterPorts] = [await freePorts(3), await freePorts(3)];
    const PEERS = clusterPorts.map((port) => `127.0.0.1:${port}`).join();
    const shared = { PEERS, HOST: '127.0.0.1', CLUSTER_SECRET: 'the secret of the three copies' };
    const exits = ports.map((port, at) =>
      program.start([], { ...shared, PORT: String(port), CLUSTER_PORT: String(clusterPorts[at]) }).output(),
    );
    await Promise.race([ask(ports[0], '/ready'), ...exits]);
    expect(await ask(ports[0], '/tickets', { method: 'POST' })).toMatchObject({ ticket: 1 });
    await expect.poll(() => ask(ports[1], '/')).toMatchObject({ sold: 1 });
  },
};

/** These files are only compiled. The programs above load or start them, unless a comment says otherwise. */
export const MODULES: readonly string[] = [
  'examples/job-queue/app.ts',
  'examples/job-queue/queue.ts',
  'examples/job-queue/serve.ts',
  // It only starts `app.js` three times, on ports that it counts up.
  'examples/web-app/three-copies.js',
  'packages/raft-node/examples/counter.ts',
  // It only defines a function.
  'packages/raft-node/examples/replace.ts',
];
