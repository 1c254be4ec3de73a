/** Gets a request to the backup writer, which may not be chosen yet, and may change before it answers. */
import { setTimeout } from 'node:timers/promises';
import { type BackupStatus, RpcError, StatusCode } from '@understudy/protocol';

/** A new leader has chosen a member by then. */
const CHOICE_MS = 2000;
const CHECK_MS = 100;
const MAX_WRITERS = 3;

/** A member that loses the duty aborts its backup, so the request is retried at its successor. Throws RpcError. */
export async function askWriter<T>(status: () => BackupStatus, ask: (writer: number) => Promise<T>): Promise<T> {
  for (let attempt = 1; ; attempt += 1) {
    const writer = await chosenWriter(status);
    try {
      return await ask(writer);
    } catch (error) {
      if (status().memberId === writer || attempt === MAX_WRITERS) throw error;
    }
  }
}

async function chosenWriter(status: () => BackupStatus): Promise<number> {
  for (let waitedMs = 0; ; waitedMs += CHECK_MS) {
    const { enabled, memberId, error, waiting } = status();
    if (memberId !== 0) return memberId;
    if (waitedMs >= CHOICE_MS) {
      const why = enabled ? error || waiting || 'no backup writer is chosen yet' : 'no member has --backup-url';
      const text = `understudy: no backups are made: ${why}`;
      throw new RpcError(StatusCode.FAILED_PRECONDITION, text, { outcome: 'not-applied' });
    }
    await setTimeout(CHECK_MS);
  }
}
