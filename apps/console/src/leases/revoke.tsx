/** Asks before a lease is revoked, and names the keys that are deleted with it. */
import { keyAccess } from '../keys/access.js';
import { escapeBytes } from '../keys/byte-escapes.js';
import { leaseName } from '../keys/lease-name.js';
import { compareKeys, covers, spanOfKey } from '../keys/spans.js';
import { client } from '../session/session.js';
import { BoundConfirm, OutdatedError } from '../ui/bound-confirm.js';
import type { RunOptions } from '../ui/dialog.js';
import { count, plural } from '../ui/format.js';
import { type Lease, readLease } from './visible-leases.js';

const KEYS_SHOWN = 5;

interface Props {
  readonly id: bigint;
  /** The holder's key, if the purpose is to release a lock. */
  readonly lockKey?: Uint8Array;
  readonly onRevoked: () => void;
  readonly onClose: () => void;
}

export function Revoke({ id, lockKey, onRevoked, onClose }: Props) {
  const read = ({ signal }: RunOptions) => readLease(client(), id, signal);
  const forbidden = ({ ttl, keys }: Lease): string | undefined => {
    const writable = keyAccess.value?.write ?? [];
    if (ttl < 0) return 'The lease has already ended.';
    if (!keys?.every((key) => covers(writable, spanOfKey(key))))
      return 'Your roles may not read and write all keys of this lease.';
    if (lockKey && !keys.some((key) => compareKeys(key, lockKey) === 0)) return 'This lease no longer holds the lock.';
    return undefined;
  };
  const effect = ({ keys = [] }: Lease) => (
    <>
      <p>This deletes {plural(keys.length, 'key')}, and its client cannot renew it.</p>
      <div class="lease">
        {keys.slice(0, KEYS_SHOWN).map((key, at) => (
          <span key={at} class="mono">
            {escapeBytes(key)}
          </span>
        ))}
        {keys.length > KEYS_SHOWN && <span class="muted">and {count(keys.length - KEYS_SHOWN)} more</span>}
      </div>
      {lockKey && <p>The next waiter gets the lock. The holder may go on working until it notices.</p>}
    </>
  );
  // A revocation cannot be part of a transaction, so the keys are compared immediately before it.
  const run = async (displayed: Lease, options: RunOptions): Promise<void> => {
    if (keyList(await read(options)) !== keyList(displayed))
      throw new OutdatedError('The keys of this lease have changed. It was not revoked.');
    await client().lease.revoke(id, options);
    onRevoked();
  };
  return (
    <BoundConfirm
      danger
      title="Revoke this lease?"
      action="Revoke the lease"
      done="Revoked."
      {...{ read, forbidden, effect, run, onClose }}
    >
      <p class="mono">{leaseName(id)}</p>
    </BoundConfirm>
  );
}

function keyList({ keys }: Lease): string | undefined {
  return keys
    ?.map((key) => escapeBytes(key))
    .sort()
    .join('\n');
}
