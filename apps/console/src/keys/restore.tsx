/** Writes the value of an earlier version as the newest one, also of a key that was deleted. */
import { compare, type KeyValue, op } from '@understudy/client';
import { client } from '../session/session.js';
import { BoundConfirm, OutdatedError } from '../ui/bound-confirm.js';
import { escapeBytes } from './byte-escapes.js';
import { Difference } from './difference.js';
import { LeaseEffect } from './lease-effect.js';

interface Props {
  readonly version: KeyValue;
  /** The user saw the key as deleted, so it is not overwritten if it exists again. */
  readonly isUndelete: boolean;
  readonly onRestored: () => void;
  readonly onClose: () => void;
}

export function Restore({ version, isUndelete, onRestored, onClose }: Props) {
  const { key, value, modRevision } = version;
  return (
    <BoundConfirm
      wide
      title={`Restore the value of revision ${modRevision}?`}
      action="Restore the value"
      done="Restored."
      read={(options) => client().get(key, options)}
      forbidden={({ kv }) => (isUndelete && kv ? 'The key exists again, so it is left as it is.' : undefined)}
      effect={({ kv }) => (
        <>
          {kv === undefined ? (
            <p>The key was deleted. This creates it again.</p>
          ) : (
            <Difference before={kv.value} after={value} />
          )}
          <LeaseEffect former={version} current={kv} />
        </>
      )}
      run={async ({ kv }, options) => {
        const unchanged = compare.modRevision(key, '=', kv?.modRevision ?? 0);
        const put = op.put(key, value, { lease: kv?.lease });
        const { succeeded } = await client().txn({ compare: [unchanged], success: [put] }, options);
        if (!succeeded) throw new OutdatedError('The key has changed since it was compared. Nothing was restored.');
        onRestored();
      }}
      onClose={onClose}
    >
      <p class="mono">{escapeBytes(key)}</p>
    </BoundConfirm>
  );
}
