import { MaintenanceService, type SnapshotRequest, StatusCode } from '@understudy/protocol';
import type { ServiceTableBuilder, TypedStreamHandler } from '@understudy/rpc-server';
import { ReplicatedState, StateDirectory } from '@understudy/state-machine';
import { MemoryDisk } from '@understudy/store/testing';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { AuthDeps } from '../../src/auth/auth-service.js';
import { addSnapshotService } from '../../src/maintenance/snapshot-save.js';

it('a snapshot is aborted and released when its client reads nothing for a minute', async () => {
  const directory = await StateDirectory.open('/state', new MemoryDisk());
  const state = await ReplicatedState.open({ directory, mvccOptions: {} });
  const exported = await state.openExport();
  const close = vi.spyOn(exported, 'close');
  vi.spyOn(state, 'openExport').mockResolvedValue(exported);
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const metrics = { works: { snapshot: { startTimer: () => vi.fn() } } };
  const member = {
    state,
    metrics,
    id: 1,
    clusterId: 2,
    findings: { identity: {} },
    readBarrier: async () => {},
    header: () => ({}),
  };
  const sink = { send: () => false, end: vi.fn() };
  const addStream = (method: unknown, open: (to: typeof sink, call: object) => TypedStreamHandler<SnapshotRequest>) =>
    method === MaintenanceService.methods.snapshot && open(sink, {}).onMessage({});
  addSnapshotService(
    { addStream } as unknown as ServiceTableBuilder,
    { member, access: { demand() {} } } as unknown as AuthDeps,
  );
  await vi.advanceTimersByTimeAsync(59_000);
  expect(close).not.toHaveBeenCalled();
  await vi.advanceTimersByTimeAsync(1000);
  expect(close).toHaveBeenCalled();
  expect(sink.end.mock.calls).toMatchObject([[{ code: StatusCode.ABORTED }]]);
  await state.close();
});
