// Numbers and times as a person reads them.
export { binaryBytes as bytes } from '@understudy/protocol/internal';

export function count(value: number | bigint): string {
  return value.toLocaleString('en-US');
}

export function plural(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

const CLOCK = { hour: '2-digit', minute: '2-digit', second: '2-digit', timeZoneName: 'short' } as const;

/** In the browser's time zone, which it names. The day is left out if it is today. */
export function time(ms: number): string {
  const date = new Date(ms);
  const isToday = date.toDateString() === new Date().toDateString();
  return date.toLocaleString('en-GB', isToday ? CLOCK : { ...CLOCK, day: 'numeric', month: 'short' });
}

export function duration(ms: number): string {
  if (ms < 1000) return `${short(ms)} ms`;
  if (ms < 120_000) return `${short(ms / 1000)} s`;
  // Rounded down, as by `ctl status`.
  if (ms < 100 * 60_000) return `${Math.floor(ms / 60_000)} min`;
  return ms < 48 * 3_600_000 ? `${short(ms / 3_600_000)} h` : `${count(Math.round(ms / 86_400_000))} days`;
}

/** As `ctl` prints the ids of members and leases. */
export function hexId(id: number | bigint): string {
  return BigInt.asUintN(64, BigInt(id)).toString(16).padStart(16, '0');
}

/** With one decimal below 10, and none from there. */
export function short(value: number): string {
  return count(value < 10 ? Math.round(value * 10) / 10 : Math.round(value));
}
