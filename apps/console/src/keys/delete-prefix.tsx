/** Deletes the keys under a prefix, unless one was written after they were counted. */
import { compare, op } from '@understudy/client';
import { client } from '../session/session.js';
import { BoundConfirm, OutdatedError } from '../ui/bound-confirm.js';
import type { RunOptions } from '../ui/dialog.js';
import { plural } from '../ui/format.js';
import { escapeBytes, shortName } from './byte-escapes.js';
import { listKeys } from './listing.js';
import { spanOfPrefix } from './spans.js';

interface Props {
  readonly prefix: Uint8Array;
  readonly onDeleted: () => void;
  readonly onClose: () => void;
}

export function DeletePrefix({ prefix, onDeleted, onClose }: Props) {
  const read = async (options: RunOptions) => {
    // The count comes first, so that its revision also guards what the list shows.
    const { count, header } = await client().range({ prefix }, { countOnly: true, ...options });
    const request = { readable: [spanOfPrefix(prefix)], prefix, start: prefix, flat: false };
    return { count, header, ...(await listKeys(client(), request, options)) };
  };
  return (
    <BoundConfirm
      danger
      title="Delete all keys with this prefix?"
      done="Deleted."
      read={read}
      action={(counted) => (counted === undefined ? 'Delete' : `Delete ${plural(counted.count, 'key')}`)}
      forbidden={({ count }) => (count === 0 ? 'No key has this prefix any more.' : undefined)}
      effect={({ rows, next }) => (
        <ul class="mono" aria-label="Keys and folders to delete">
          {rows.map((row) => (
            <li key={row.path.join()}>
              {shortName(row.path)} {row.kind === 'folder' && `(${plural(row.keys, 'key')})`}
            </li>
          ))}
          {next !== null && <li>and more</li>}
        </ul>
      )}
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
