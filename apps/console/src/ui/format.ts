// Numbers as a person reads them.

export function count(value: number | bigint): string {
  return value.toLocaleString('en-US');
}

export function plural(value: number, one: string, many = `${one}s`): string {
  return `${count(value)} ${value === 1 ? one : many}`;
}

const BYTE_UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'];

export function bytes(value: number): string {
  const power = Math.min(Math.floor(Math.log2(Math.max(value, 1)) / 10), BYTE_UNITS.length - 1);
  return `${short(value / 1024 ** power)} ${BYTE_UNITS[power]}`;
}

export function duration(ms: number): string {
  if (ms < 1000) return `${short(ms)} ms`;
  if (ms < 100_000) return `${short(ms / 1000)} s`;
  if (ms < 100 * 60_000) return `${Math.round(ms / 60_000)} min`;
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
