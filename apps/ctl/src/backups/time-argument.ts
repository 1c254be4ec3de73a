// The value of --to-time.
import { badArgs } from '../exit-code.js';

const TIME = /^(\d{4}-\d\d-\d\d)[T ](\d\d:\d\d)(:\d\d(?:\.\d{1,9})?)? ?(Z|[+-]\d\d:?\d\d)$/i;

/** Milliseconds since 1970. The zone must be given: the same command is run on several machines. */
export function parseTime(text: string): number {
  const [, day, minute, seconds = ':00', zone = ''] = TIME.exec(text) ?? [];
  const timeMs = Date.parse(`${day}T${minute}${seconds}${zone.toUpperCase().replace(/(\d\d)(\d\d)/, '$1:$2')}`);
  // Date takes the 31st of any month.
  if (day !== undefined && timeMs >= 0 && new Date(`${day}T00:00Z`).toISOString().startsWith(`${day}T`)) return timeMs;
  throw badArgs(
    `--to-time: ${JSON.stringify(text)} is not a time with a zone; write 2031-05-17T14:30:00Z or 2031-05-17T16:30:00+02:00`,
  );
}

/** As `--to-time` takes it. */
export function timeText(timeMs: number): string {
  return new Date(timeMs).toISOString();
}
