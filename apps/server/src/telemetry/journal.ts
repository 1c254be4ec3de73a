/** systemd's journal takes the priority of a line from a prefix such as `<4>`, which it removes. Without one, it is `info`. */
import { fstatSync } from 'node:fs';

const PRIORITIES: Readonly<Record<string, number>> = { fatal: 2, error: 3, warn: 4, info: 6, debug: 7, trace: 7 };

/** `output` is one of `--log-outputs`. Child processes inherit systemd's variable, so it alone proves nothing. */
export function isJournal(output: string): boolean {
  const stream = process.env['JOURNAL_STREAM'];
  if (stream === undefined || (output !== 'stdout' && output !== 'stderr')) return false;
  const { dev, ino } = fstatSync(output === 'stdout' ? 1 : 2, { bigint: true });
  return stream === `${dev}:${ino}`;
}

/** Each line of `text` with the prefix for a level of the log. */
export function withPriority(level: string, text: string): string {
  return text.replace(/^(?=.)/gm, `<${PRIORITIES[level] ?? PRIORITIES['info']}>`);
}
