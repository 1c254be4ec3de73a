/** Integrity.Scrub: verifies all records on request, and waits for their repair as long as it makes progress. */
import { once } from 'node:events';
import { etcdErrors, RpcError, type ScrubResponse } from '@understudy/protocol';
import { STATE_LOST } from '../member/errors.js';
import type { Member } from '../member/member.js';

/** A repair that has verified and fetched nothing for so long is reported as unfinished. */
const STALL_MS = 3000;

export async function scrub(member: Member): Promise<ScrubResponse> {
  if (member.isStateLost) throw RpcError.from(STATE_LOST);
  const { integrity } = member.state;
  const before = integrity.status();
  await integrity.verify().catch((cause: unknown) => {
    throw RpcError.from(etcdErrors.stopped, { cause });
  });
  let status = integrity.status();
  while (status.corruption !== null) {
    const { repairedRecords, verifiedBytes } = status;
    await once(integrity, 'repaired', { signal: AbortSignal.timeout(STALL_MS) }).catch(() => undefined);
    status = integrity.status();
    if (status.corruption?.lacksCopies) break;
    if (status.repairedRecords === repairedRecords && status.verifiedBytes === verifiedBytes) break;
  }
  return {
    verifiedBytes: status.verifiedBytes - before.verifiedBytes,
    failedChecks: status.failedChecks - before.failedChecks,
    repairedRecords: status.repairedRecords - before.repairedRecords,
    corruption: status.corruption?.detail ?? '',
  };
}
