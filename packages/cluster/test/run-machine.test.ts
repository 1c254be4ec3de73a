import { EventEmitter } from 'node:events';
import { cp, readdir, rm } from 'node:fs/promises';
import type { TcpNetConnectOpts } from 'node:net';
import { join } from 'node:path';
import { describeFault } from '@understudy/membership';
import { ConfChangeType } from '@understudy/raft-core';
import { RaftNode } from '@understudy/raft-node';
import { systemDisk } from '@understudy/store';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { planBootstrap } from '../src/bootstrap/new-cluster.js';
import { readStandbyInfo } from '../src/directory/standby-info.js';
import { changeOf } from '../src/ladder/planned-change.js';
import type { ClusterChange } from '../src/machine/mode.js';
import { runMachine } from '../src/machine/run-machine.js';
import { Tasks } from '../src/member/tasks.js';
import { SecretTls } from '../src/net/secret-tls.js';
import { survey } from '../src/peers/discovery.js';
import { formatId } from '../src/records/member-id.js';
import { newMemberRecord } from '../src/records/member-record.js';
import { resolveOptions } from '../src/replica/options.js';
import { replicaHost } from '../src/replica/replica-host.js';
import { ReplicaPort } from '../src/replica/replica-port.js';
import { clusterReport } from './fixtures.js';
import { type Machine, machines, SECRET, startAll, Words } from './machines.js';
import { onlyVoter, startAsMember, voterAndLearner } from './running-member.js';

const FAULT = new Error('an injected fault');

/** For each folder that was set aside, whether it has a receipt. Only such a folder is ever deleted. */
async function receiptsOf({ directory }: Machine): Promise<boolean[]> {
  const paths = await readdir(directory);
  const folders = paths.filter((name) => name.startsWith('removed-'));
  return Promise.all(folders.map(async (name) => (await readdir(join(directory, name))).includes('removed-from')));
}

const standsBy = ({ replica }: Machine) => expect.poll(() => replica.status().role).toBe('standby');

/** What a machine answers to a caller that has the secret. */
function ask({ url }: { url: string }) {
  const tls = new SecretTls(console, { purpose: 'cluster', secrets: [SECRET] });
  const connect = (to: object) => tls.connect(to as TcpNetConnectOpts, 'understudy-replica');
  return survey([url], { tls: undefined, connect }, 60_000);
}

describe('data that is set aside', () => {
  it('has a receipt after each confirmed removal, and the machine returns as a new member', async () => {
    // A removal is confirmed only after an election timeout.
    const { voter, learner } = await voterAndLearner(1000);
    await voter.add('one');
    await voter.replica.members.remove(learner.url);
    await learner.becomes('standby');
    await voter.replica.members.addLearner(learner.url);
    await learner.becomes('learner');
    expect([await learner.words(), await readStandbyInfo(learner.directory)]).toEqual([['one'], null]);
    await learner.replica.leave();
    await learner.replica.ended;
    expect(await receiptsOf(learner)).toEqual([true, true]);
  });

  it('has no receipt if the cluster knows another directory, and the machine never bootstraps again', async () => {
    const { voter, other, mode } = await onlyVoter();
    mode.rejected('other-directory');
    await standsBy(voter);
    expect(await receiptsOf(voter)).toEqual([false]);
    await voter.replica.stop();
    await voter.start();
    expect(await ask(voter)).toMatchObject([{ kind: 'remembers', clusterId: formatId(mode.member.clusterId) }]);
    await expect(other.start({ directory: voter.directory })).rejects.toMatchObject({ code: 'in-use' });
    await voter.replica.stop();
    await expect(other.start({ directory: voter.directory, peers: [other.url] })).rejects.toThrow('was used at');
    await rm(join(voter.directory, 'standby.json'));
    expect((await voter.start()).replica.status().role).toBe('standby');
  });

  it('has no receipt if the member was still a voter by its own log', async () => {
    const { voter, learner, mode } = await voterAndLearner();
    await vi.waitFor(() => voter.replica.members.promote(learner.url), 20_000);
    await learner.becomes('voter');
    mode.rejected('removed');
    await standsBy(learner);
    expect(await receiptsOf(learner)).toEqual([false]);
  });

  it('has no receipt only because the member was asked to leave', async () => {
    const { voter, mode } = await onlyVoter();
    vi.spyOn(mode, 'isAskedToLeave').mockReturnValue(true);
    mode.rejected('other-directory');
    await voter.replica.ended;
    expect(await receiptsOf(voter)).toEqual([false]);
  });

  it.each(['yield', 'reopen'] as const)(
    'has no receipt if the host decides to %s for another cluster',
    async (kind) => {
      const [machine] = await machines(1);
      const config = resolveOptions(machine.options);
      const host = replicaHost({ port: new ReplicaPort(config), askLeader: vi.fn() }, config, new EventEmitter());
      const change: ClusterChange =
        kind === 'yield'
          ? { kind, cluster: clusterReport([]), reason: 'it is newer' }
          : { kind, plan: planBootstrap([machine.url], [], formatId(7)) };
      const onBegin = vi
        .fn()
        .mockImplementationOnce((mode) => mode.close())
        .mockImplementationOnce(() => running.stop());
      const running = runMachine({ ...host, onBegin, changeAfter: async () => change });
      await running.started;
      expect([await running.ended, await receiptsOf(machine)]).toEqual([{ kind: 'stopped' }, [false]]);
    },
  );

  it('stays in place if the standby file cannot be written first', async () => {
    const { voter, mode } = await onlyVoter();
    const { write } = systemDisk;
    vi.spyOn(systemDisk, 'write').mockImplementation((path, ...rest) =>
      path.endsWith('standby.json') ? Promise.reject(FAULT) : write(path, ...rest),
    );
    mode.rejected('other-directory');
    await expect(voter.replica.ended).rejects.toThrow(FAULT.message);
    expect(await receiptsOf(voter)).toEqual([]);
  });
});

describe('a member', () => {
  it('that is the only voter is ended neither by a fork, nor by its copy, nor by a request to leave', async () => {
    const { voter, mode } = await onlyVoter();
    mode.rejected('removed');
    mode.rejected('directory-in-use');
    await expect(voter.replica.leave()).rejects.toMatchObject({ code: 'refused' });
    expect(await voter.add('one')).toBe(1);
  });

  it('keeps its data after its removal, also over a restart, until another member confirms that', async () => {
    const { voter, learner, mode } = await voterAndLearner();
    const rejected = vi.spyOn(mode, 'rejected').mockReturnValue();
    await voter.replica.members.remove(learner.url);
    await expect.poll(() => rejected).toHaveBeenCalledWith('leaving');
    await Promise.all([voter.replica.stop(), learner.replica.stop()]);
    await learner.start();
    expect([learner.replica.status().waitsFor, await receiptsOf(learner)]).toEqual(['this member is leaving', []]);
    await learner.replica.stop();
    await startAll([voter]);
    await standsBy(await learner.start());
    expect(await receiptsOf(learner)).toEqual([true]);
  });

  it('gives up its vote if a peer says that it is rolled back', async () => {
    const { learner, mode } = await voterAndLearner();
    mode.rejected('rolled-back');
    await expect.poll(() => learner.replica.status().waitsFor).toContain(describeFault('vote-lost'));
  });

  it('gives up its vote if it starts on an older copy of its directory', async () => {
    const { learner } = await voterAndLearner();
    const directory = `${learner.directory}-copy`;
    await learner.replica.stop();
    await cp(learner.directory, directory, { recursive: true });
    await startAll([learner]);
    await learner.replica.stop();
    await learner.start({ directory });
    await expect.poll(() => learner.replica.status().waitsFor).toContain(describeFault('vote-lost'));
  });

  it('validates a change of members when it is applied, and asks for a handover when it stops', async () => {
    const { voter, learner, voterMode } = await voterAndLearner();
    const { id, node } = voterMode.member;
    const change = changeOf([{ type: ConfChangeType.UpdateNode, nodeId: id }], {
      members: [newMemberRecord({ id, peerUrls: [learner.url] })],
    });
    await expect(node.changeMembership(change)).rejects.toThrow('belongs to another member');
    await voter.replica.members.promote(learner.url, { timeoutMs: 60_000 });
    const stop = vi.spyOn(node, 'stop');
    await voter.replica.stop();
    expect(stop).toHaveBeenCalledWith({ handOver: true });
  });

  it.each(['running', 'stopping'])(
    'whose state fails while it is %s reports that, and frees its directory',
    async (phase) => {
      const { voter, mode } = await onlyVoter();
      const stop = vi.spyOn(mode.automation.executor, 'stop');
      if (phase === 'stopping') void voter.replica.stop();
      mode.member.state.emit('failure', FAULT);
      await expect(voter.replica.ended).rejects.toThrow(FAULT.message);
      expect(stop).toHaveBeenCalledOnce();
      await startAll([voter]);
    },
  );
});

it('a stop between two modes ends the next one', async () => {
  const [machine] = await machines(1);
  const state = vi.fn(() => new Words());
  const mode = await startAsMember(machine, { state });
  state.mockImplementationOnce(() => {
    void machine.replica.stop();
    return new Words();
  });
  mode.rejected('rolled-back');
  await expect(machine.replica.ended).resolves.toBeUndefined();
});

it.each<[string, () => unknown]>([
  ['its node', () => vi.spyOn(RaftNode, 'start').mockRejectedValueOnce(FAULT)],
  [
    'its services',
    () =>
      vi.spyOn(Tasks.prototype, 'add').mockImplementationOnce(() => {
        throw FAULT;
      }),
  ],
  ['its checks', () => vi.spyOn(Tasks.prototype, 'runStartupChecks').mockRejectedValueOnce(FAULT)],
  [
    'the removal of its standby file',
    () => {
      const { remove } = systemDisk;
      vi.spyOn(systemDisk, 'remove').mockImplementation((path) =>
        path.endsWith('standby.json') ? Promise.reject(FAULT) : remove(path),
      );
    },
  ],
])('a bootstrap that fails at %s leaves nothing open, and the next start completes it', async (_, inject) => {
  const [machine] = await machines(1);
  onTestFinished(() => void vi.restoreAllMocks());
  inject();
  await expect(machine.start()).rejects.toThrow(FAULT.message);
  vi.restoreAllMocks();
  await startAll([machine]);
  expect(await machine.add('one')).toBe(1);
});

it('a machine that waits to bootstrap locks its directory, and announces one registration over restarts', async () => {
  const [machine, , other] = await machines(2);
  await machine.start();
  const { registration } = (await readStandbyInfo(machine.directory)) ?? expect.unreachable();
  await expect(other.start({ directory: machine.directory })).rejects.toMatchObject({ code: 'in-use' });
  await machine.replica.stop();
  await machine.start();
  expect(await ask(machine)).toMatchObject([{ kind: 'none', registration }]);
});
