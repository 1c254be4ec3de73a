import { type SnapshotRequest, StatusCode } from '@understudy/protocol';
import type { ServiceTableBuilder, TypedStreamHandler } from '@understudy/rpc-server';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { MemoryDisk } from '@understudy/store/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { Access } from '../../src/auth/access.js';
import { addSnapshotService } from '../../src/maintenance/snapshot-save.js';
import type { Member } from '../../src/member/member.js';

it('a snapshot is aborted and released when its client reads nothing for a minute', async () => {
  const directory = await StateDirectory.open('/state', new MemoryDisk());
  const state = await ReplicatedState.open({ directory, mvccOptions: {} });
  const exported = await state.openExport();
  const close = vi.spyOn(exported, 'close');
  vi.spyOn(state, 'openExport').mockResolvedValue(exported);
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const metrics = { works: { snapshot: { startTimer: () => vi.fn() } } };
  const member = { state, metrics, id: 1, clusterId: 2, header: () => ({}) } as unknown as Member;
  const sink = { send: () => false, end: vi.fn() };
  const addStream = (_: unknown, open: (to: typeof sink) => TypedStreamHandler<SnapshotRequest>) =>
    open(sink).onMessage({});
  addSnapshotService({ addStream } as unknown as ServiceTableBuilder, member, { demand() {} } as unknown as Access);
  await vi.advanceTimersByTimeAsync(59_000);
  expect(close).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1000);
  expect(close).toHaveBeenCalled();
  expect(sink.end.mock.calls).toMatchObject([[{ code: StatusCode.ABORTED }]]);
  await state.close();
});
