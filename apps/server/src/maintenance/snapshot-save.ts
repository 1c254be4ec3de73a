/**
 * Streams the member's state at one moment as a snapshot file of `@understudy/mvcc`, in pieces, as fast as the client
 * takes them. Maintenance.Snapshot never lacks an acknowledged write. Integrity.Rescue sends whatever the member has.
 */

import { formatId } from '@understudy/cluster/internal/tables';
import {
  IntegrityService,
  MaintenanceService,
  type RescueRequest,
  RpcError,
  type SnapshotResponse,
  StatusCode,
} from '@understudy/protocol';
import type { Call, ServiceTableBuilder } from '@understudy/rpc-server';
import { reusedMemory } from '@understudy/store/internal';
import { type AuthDeps, checkPassword } from '../auth/auth-service.js';
import { AnswerStream } from '../dispatch/answer-stream.js';
import { isOwnStop } from '../member/errors.js';
import { DETECTORS } from '../member/health/detectors.js';
import type { Member } from '../member/member.js';
import { timed } from '../telemetry/member-metrics.js';
import { STORAGE_VERSION } from '../version.js';

/** The snapshot bytes in one answer. */
const BLOB_BYTES = 256 * 1024;
/** The size of the hash at the end of a file, and of the rest of its last block. */
const END_BYTES = 32;
/** What an export holds in memory: pieces of the store's tables, a batch of records, and their chunk of the file. */
const EXPORT_BYTES = 5 * 1024 * 1024;
/** The export keeps deleted values on disk, so a client that stops reading loses it. */
const MAX_STALL_MS = 60_000;

type SnapshotStream = Pick<AnswerStream<object, SnapshotResponse>, 'send' | 'drained' | 'closed'>;

const { snapshot } = MaintenanceService.methods;
const { rescue } = IntegrityService.methods;

export function addSnapshotService(table: ServiceTableBuilder, deps: AuthDeps): void {
  const { member, access } = deps;
  // The sent state may be newer than the permission check when the stream was opened.
  const send = async (stream: SnapshotStream, call: Call): Promise<void> => {
    await call.memory?.wait(EXPORT_BYTES);
    await timed(member.metrics.works.snapshot, () => save(member, stream, () => access.demand(snapshot, {}, call)));
  };
  table.addStream(
    snapshot,
    (sink, call) =>
      new AnswerStream(sink, async (_request, stream) => {
        await demandEveryWrite(member, call);
        await send(stream, call);
      }),
  );
  table.addStream(
    rescue,
    (sink, call) =>
      new AnswerStream(sink, async (request: RescueRequest, stream) => {
        await logInLocally(deps, request, call);
        // Without a quorum, a refusal would blame the missing leader.
        await access.demand(rescue, request, call).catch(() => access.check(rescue, request, call));
        await send(stream, call);
      }),
  );
}

/** Resolves when the member has every write that was acknowledged before the call. Throws an RpcError. */
async function demandEveryWrite(member: Member, call: Call): Promise<void> {
  // Its own vote is its quorum, so the barrier would pass.
  const secondLeader = DETECTORS['second-leader'](member);
  if (secondLeader !== null) throw unconfirmed(secondLeader);
  await member.readBarrier(call).catch((error: RpcError) => {
    throw isOwnStop(error) ? error : unconfirmed(error.text);
  });
}

/** The code is not UNAVAILABLE, after which etcdctl would retry without end and without a word. */
function unconfirmed(reason: string): RpcError {
  const text = `understudy: no quorum confirms that this member has every acknowledged write (${reason}); ask another member, or rescue its data with "ctl snapshot save --consistency=s FILE"`;
  return new RpcError(StatusCode.FAILED_PRECONDITION, text, { retryable: true, outcome: 'not-applied' });
}

/** Identifies the caller by the users that this member knows. The login gives no token, so it allows no other call. */
async function logInLocally(deps: AuthDeps, { user, password }: RescueRequest, call: Call): Promise<void> {
  const { enabled, revision } = deps.member.state.mvcc.auth;
  if (!enabled || user === '') return;
  await checkPassword(deps, { name: user, password }, call);
  call.identity = { user, revision, lasting: false };
}

/** `demand` rejects if the caller has no permission for the present state. */
async function save(member: Member, stream: SnapshotStream, demand: () => Promise<void>): Promise<void> {
  const exported = await member.state.openExport();
  try {
    await demand();
    const ids = { clusterId: formatId(member.clusterId), memberId: formatId(member.id) };
    let left = exported.sizeHint;
    // A stream has encoded a message when `send` returns true, or else when it has drained.
    for await (const chunk of exported.file(ids, reusedMemory())) {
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
