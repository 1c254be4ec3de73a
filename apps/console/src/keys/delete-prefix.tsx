/** Deletes the keys under a prefix, unless one was written after they were counted. */
import { compare, op } from '@understudy/client';
import { client } from '../session/session.js';
import { BoundConfirm, OutdatedError } from '../ui/bound-confirm.js';
import { plural } from '../ui/format.js';
import { escapeBytes } from './byte-escapes.js';

interface Props {
  readonly prefix: Uint8Array;
  readonly onDeleted: () => void;
  readonly onClose: () => void;
}

export function DeletePrefix({ prefix, onDeleted, onClose }: Props) {
  return (
    <BoundConfirm
      danger
      title="Delete all keys with this prefix?"
      done="Deleted."
      read={({ signal }) => client().range({ prefix }, { countOnly: true, signal })}
      action={(counted) => (counted === undefined ? 'Delete' : `Delete ${plural(counted.count, 'key')}`)}
      forbidden={({ count }) => (count === 0 ? 'No key has this prefix any more.' : undefined)}
      effect={() => <p>This deletes the keys in its folders too.</p>}
      run={async ({ header }, options) => {
        const unchanged = compare.modRevision({ prefix }, '<', header.revision + 1);
        const { succeeded } = await client().txn({ compare: [unchanged], success: [op.delete({ prefix })] }, options);
        if (!succeeded)
          throw new OutdatedError('Keys with this prefix were written after the count. Nothing was deleted.');
        onDeleted();
      }}
      onClose={onClose}
    >
      <p class="mono">{escapeBytes(prefix)}</p>
    </BoundConfirm>
  );
}
