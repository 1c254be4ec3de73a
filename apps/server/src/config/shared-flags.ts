/** The flags that should be equal on all machines of a cluster. Any user may read them, so they must hold no secret. */
import { formatDuration } from '@understudy/membership';
import type { AutoCompaction } from './auto-compaction.js';
import { formatValue, optionNameOf } from './flags/flag.js';
import { FLAGS } from './flags/flag-names.js';
import type { ServerOptions } from './server-options.js';

/** Values as on a command line, by flag name; null if the value must not leave this machine. */
export type SharedValues = Readonly<Record<string, string | null>>;

/** Omits the flags that were not given, since `--election-timeout` acts differently if it is set to its default. */
export function sharedValuesOf(given: ServerOptions): SharedValues {
  const values: Record<string, string | null> = {};
  for (const flag of FLAGS) {
    const value: unknown = Reflect.get(given, optionNameOf(flag));
    if (value === undefined) continue;
    // An option may have a fraction of a millisecond, which a flag rounds up.
    const rounded = typeof value === 'number' ? Math.ceil(value) : value;
    if (flag.shared === 'value') values[flag.name] = formatValue(flag, rounded);
    else if (flag.shared === 'name' && value !== flag.default) values[flag.name] = null;
  }
  return values;
}

/** The values for the storage defaults of a StatefulSet, which a machine outside it needs as ordinary flags. */
export function sharedStorageValues({
  autoCompaction,
  quotaBackendBytes,
}: {
  readonly autoCompaction?: AutoCompaction;
  readonly quotaBackendBytes?: number;
}): SharedValues {
  return sharedValuesOf({
    ...(quotaBackendBytes !== undefined && { quotaBackendBytes }),
    ...(autoCompaction?.mode === 'periodic' && { autoCompactionRetention: formatDuration(autoCompaction.retentionMs) }),
  });
}

export function sharedFlags({ sharedValues }: { readonly sharedValues: SharedValues }): {
  items: { name: string; value: string }[];
  withheld: string[];
} {
  const entries = Object.entries(sharedValues);
  return {
    items: entries.flatMap(([name, value]) => (value === null ? [] : { name, value })),
    withheld: entries.flatMap(([name, value]) => (value === null ? name : [])),
  };
}
