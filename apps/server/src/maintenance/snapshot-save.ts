/**
 * The stream of Maintenance.Snapshot: the member's state at one moment as a snapshot file of `@understudy/mvcc`, in
 * pieces, as fast as the client takes them.
 */

import { formatId } from '@understudy/cluster/internal/tables';
import { writeSnapshot } from '@understudy/mvcc';
import {
  MaintenanceService,
  RpcError,
  type SnapshotRequest,
  type SnapshotResponse,
  StatusCode,
} from '@understudy/protocol';
import type { ServiceTableBuilder } from '@understudy/rpc-server';
import type { Access } from '../auth/access.js';
import { AnswerStream } from '../dispatch/answer-stream.js';
import type { Member } from '../member/member.js';
import { timed } from '../telemetry/member-metrics.js';
import { STORAGE_VERSION } from '../version.js';

/** The snapshot bytes in one answer. */
const BLOB_BYTES = 64 * 1024;
/** The size of the hash at the end of a file, and of the rest of its last block. */
const END_BYTES = 32;
/** The export keeps deleted values on disk, so a client that stops reading loses it. */
const MAX_STALL_MS = 60_000;

type SnapshotStream = AnswerStream<SnapshotRequest, SnapshotResponse>;

export function addSnapshotService(table: ServiceTableBuilder, member: Member, access: Access): void {
  const method = MaintenanceService.methods.snapshot;
  table.addStream(method, (sink, call) => {
    // The sent state may be newer than the permission check when the stream was opened.
    const demand = (request: SnapshotRequest): Promise<void> => access.demand(method, request, call);
    return new AnswerStream(sink, (request, stream) =>
      timed(member.metrics.works.snapshot, () => save(member, stream, () => demand(request))),
    );
  });
}

/** `demand` rejects if the caller has no permission for the present state. */
async function save(member: Member, stream: SnapshotStream, demand: () => Promise<void>): Promise<void> {
  const exported = await member.state.openExport();
  try {
    await demand();
    const { index, term, revision, sum } = exported;
    const ids = { clusterId: formatId(member.clusterId), memberId: formatId(member.id) };
    let left = exported.sizeHint;
    for await (const chunk of writeSnapshot({ ...ids, index, term, revision, sum }, exported.batches())) {
      for (let at = 0; at < chunk.length; at += BLOB_BYTES) {
        const blob = chunk.subarray(at, at + BLOB_BYTES);
        // The size is an estimate until the end is there.
        left = Math.max(left - blob.length, END_BYTES);
        const remainingBytes = chunk.length === END_BYTES ? 0 : left;
        const hasCapacity = stream.send({ header: member.header(), remainingBytes, blob, version: STORAGE_VERSION });
        if (!hasCapacity && !(await stream.drained(MAX_STALL_MS))) {
          throw new RpcError(
            StatusCode.ABORTED,
            `the client read nothing of the snapshot for ${MAX_STALL_MS / 1000} s`,
          );
        }
        if (stream.closed) return;
      }
    }
  } finally {
    exported.close();
  }
}
