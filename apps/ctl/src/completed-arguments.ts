// Records which commands take names that shell completion can fetch from the cluster.
import type { Command } from 'commander';

/** A member's name or id, the name of a policy setting, or `name=value` for such a setting. */
type ArgumentKind = 'member' | 'setting' | 'assignment';

const kinds = new WeakMap<Command, ArgumentKind>();

export function completeWith(command: Command, kind: ArgumentKind): void {
  kinds.set(command, kind);
}

export function argumentKindOf(command: Command): ArgumentKind | undefined {
  return kinds.get(command);
}
