/** Says whether a key will expire after a write, which always keeps the key's current lease. */
import type { KeyValue } from '@understudy/client';
import { Notice } from '../ui/states.js';
import { leaseName } from './lease-name.js';

interface Props {
  /** The version that the written value comes from. */
  readonly former: KeyValue | undefined;
  readonly current: KeyValue | undefined;
}

export function LeaseEffect({ former, current }: Props) {
  if (current?.lease) return <p class="muted">The key keeps lease {leaseName(current.lease)}, and expires with it.</p>;
  if (!former?.lease) return null;
  return (
    <Notice tone="warn" title="The key would never expire">
      <p>It is no longer attached to lease {leaseName(former.lease)}, and would be written without a lease.</p>
    </Notice>
  );
}
