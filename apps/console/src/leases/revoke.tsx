/** Asks before a lease is ended, and says what goes with it. */
import type { ComponentChildren } from 'preact';
import { leaseName } from '../keys/lease-name.js';
import { accessOf, covers, spanOfKey } from '../keys/spans.js';
import { client } from '../session/session.js';
import { Confirm } from '../ui/dialog.js';
import { plural } from '../ui/format.js';
import { Loaded } from '../ui/states.js';
import { useLoad } from '../ui/use-load.js';

interface Props {
  readonly id: bigint;
  readonly children?: ComponentChildren;
  readonly onRevoked: () => void;
  readonly onClose: () => void;
}

export function Revoke({ id, children, onRevoked, onClose }: Props) {
  const load = useLoad(
    async (signal) => {
      const { keys } = await client().lease.timeToLive(id, { keys: true, signal });
      const { write } = accessOf((await client().auth.whoAmI({ signal })).permissions);
      return { keys: keys.length, isAllowed: keys.every((key) => covers(write, spanOfKey(key))) };
    },
    [id],
  );
  return (
    <Confirm
      danger
      title="Revoke this lease?"
      action="Revoke the lease"
      done="Revoked."
      forbidden={load.value?.isAllowed === false ? 'Your roles may not write all keys of this lease.' : undefined}
      run={() => client().lease.revoke(id).then(onRevoked)}
      onClose={onClose}
    >
      <p class="mono">{leaseName(id)}</p>
      <Loaded load={load}>
        {({ keys }) => <p>This deletes {plural(keys, 'key')}, and its client cannot renew it.</p>}
      </Loaded>
      {children}
    </Confirm>
  );
}
