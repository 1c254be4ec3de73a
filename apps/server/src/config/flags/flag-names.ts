/** Finds a flag by any of its names: etcd drops the prefix `experimental-` when it keeps a flag, and both names count. */
import type { Flag } from './flag.js';
import { FLAG_GROUPS } from './flag-groups.js';
import { OTHER_ETCD_FLAGS, type OtherEtcdFlag } from './other-etcd-flags.js';

/** The flags that the server implements. */
export const FLAGS: readonly Flag[] = FLAG_GROUPS.flatMap(({ flags }) => flags);

/** The flags whose values are copied to `Config` unchanged. */
export const DIRECT_FLAGS: readonly Flag[] = FLAGS.filter((flag) => !flag.indirect && !flag.flagOnly);

const EXPERIMENTAL = 'experimental-';
const FLAG_BY_NAME: ReadonlyMap<string, Flag> = new Map(FLAGS.map((flag) => [flag.name, flag]));
const OTHER_BY_NAME: ReadonlyMap<string, OtherEtcdFlag> = new Map(OTHER_ETCD_FLAGS.map((flag) => [flag.name, flag]));

/** Adds or removes the prefix `experimental-`. */
export function otherNameOf(name: string): string {
  return name.startsWith(EXPERIMENTAL) ? name.slice(EXPERIMENTAL.length) : `${EXPERIMENTAL}${name}`;
}

/** The canonical name of the flag; null if there is no such flag. */
export function ownNameOf(name: string): string | null {
  const isKnown = (one: string): boolean => FLAG_BY_NAME.has(one) || OTHER_BY_NAME.has(one);
  return [name, otherNameOf(name)].find(isKnown) ?? null;
}

export function flagOf(name: string): Flag | undefined {
  return FLAG_BY_NAME.get(ownNameOf(name) ?? name);
}

export function otherEtcdFlagOf(name: string): OtherEtcdFlag | undefined {
  return OTHER_BY_NAME.get(ownNameOf(name) ?? name);
}
