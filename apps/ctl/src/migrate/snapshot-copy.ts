// Sends the target what it lacks of a snapshot of etcd: everything at first, and later what a watch no longer gives.
import type { Change, EtcdData } from '@understudy/etcd-data';
import { MigratedChange, MigrationService } from '@understudy/protocol';
import { HistorySender } from './history-sender.js';
import type { Target } from './target.js';

/** Above the position of every change of etcd's. */
const FIRST_OWN_SUB = 2 ** 30;

export async function copySnapshot(snapshot: EtcdData, target: Target): Promise<void> {
  const { revision, compactRevision } = snapshot.state;
  const sender = new HistorySender(target);
  sender.compactRevision = compactRevision;
  const onBump = (bumpRevision: number): void => {
    sender.bumpRevision = bumpRevision;
  };
  const vanished = compactRevision > target.position.revision ? await VanishedKeys.of(target, compactRevision) : null;
  for await (const changes of snapshot.history(onBump)) await sender.add(vanished?.among(changes) ?? changes);
  await sender.add(vanished?.deletions() ?? []);
  await sender.finish(revision);
}

/**
 * If etcd has compacted revisions that the target lacks, a key that was deleted in them has left no trace. So a key of the
 * target that has no change in the snapshot up to a compacted revision is deleted at the end of that revision. The
 * target's compaction then removes that trace too.
 */
class VanishedKeys {
  static async of(target: Target, compactRevision: number): Promise<VanishedKeys> {
    const keys = new Set<string>();
    for (let [from, more] = [Buffer.alloc(0), true]; more;) {
      const page = await target.call(MigrationService.methods.keys, { from });
      for (const { key } of page.kvs) keys.add(nameOf(key));
      [from, more] = [Buffer.concat([page.kvs.at(-1)?.key ?? from, Buffer.of(0)]), page.more];
    }
    const { revision, nextSub } = target.position;
    // A watch may begin at the compacted revision. It gets these deletions only if they belong there.
    const at = Math.max(compactRevision - 1, revision + 1);
    return new VanishedKeys(keys, at, Math.max(FIRST_OWN_SUB, at === revision + 1 ? nextSub : 0));
  }

  private constructor(
    private readonly keys: Set<string>,
    private readonly revision: number,
    private sub: number,
  ) {}

  /** The next changes of the snapshot, with the deletions at their place. */
  *among(changes: readonly Change[]): Generator<MigratedChange> {
    for (const change of changes) {
      if (this.keys.size > 0 && change.modRevision > this.revision) yield* this.deletions();
      if (this.keys.size > 0) this.keys.delete(nameOf(change.key));
      yield change;
    }
  }

  *deletions(): Generator<MigratedChange> {
    for (const name of this.keys) {
      const key = Buffer.from(name, 'latin1');
      yield MigratedChange.create({ key, modRevision: this.revision, sub: this.sub++, deleted: true });
    }
    this.keys.clear();
  }
}

function nameOf({ buffer, byteOffset, length }: Uint8Array): string {
  return Buffer.from(buffer, byteOffset, length).toString('latin1');
}
