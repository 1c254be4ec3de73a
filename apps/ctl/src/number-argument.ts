// Parses ids and numbers in arguments: hexadecimal ids, decimal numbers, sizes and TTLs.
import { parseLongDuration } from '@understudy/membership';
import { parseSize } from '@understudy/protocol/internal';
import { badArgs, CtlError, ExitCode } from './exit-code.js';

const MAX_INT64 = (1n << 63n) - 1n;

export type ParsedNumber =
  { readonly ok: true; readonly value: bigint } | { readonly ok: false; readonly reason: string };

/** A signed 64-bit integer in decimal or hexadecimal, without a prefix. */
export function parseInt64(text: string, base: 10 | 16): ParsedNumber {
  const digits = base === 16 ? /^([+-]?)([0-9a-f]+)$/i.exec(text) : /^([+-]?)(\d+)$/.exec(text);
  const quoted = JSON.stringify(text);
  if (digits === null)
    return { ok: false, reason: `${quoted} is not a ${base === 16 ? 'hexadecimal' : 'whole'} number` };
  const size = BigInt(base === 16 ? `0x${digits[2]}` : (digits[2] as string));
  const value = digits[1] === '-' ? -size : size;
  if (value > MAX_INT64 || value < -MAX_INT64 - 1n) {
    return { ok: false, reason: `${quoted} does not fit in 64 bits` };
  }
  return { ok: true, value };
}

/** A bigint as a safe integer, clamped. */
export function saturate(value: bigint): number {
  const max = BigInt(Number.MAX_SAFE_INTEGER);
  if (value > max) return Number.MAX_SAFE_INTEGER;
  return value < -max ? -Number.MAX_SAFE_INTEGER : Number(value);
}

/** The value of a numeric flag. */
export function integerFlag(flag: string): (text: string) => number {
  return (text) => {
    const parsed = parseInt64(text, 10);
    if (!parsed.ok) {
      throw new CtlError(
        ExitCode.error,
        `invalid argument ${JSON.stringify(text)} for "--${flag}" flag: ${parsed.reason}`,
      );
    }
    return saturate(parsed.value);
  };
}

/** Parses a flag whose value is an integer with a lower limit. */
export function atLeast(least: number, flag: string): (text: string) => number {
  return (text) => {
    const value = integerFlag(flag)(text);
    if (value < least) throw badArgs(`--${flag} is ${value}; it must be at least ${least}`);
    return value;
  };
}

/** Parses a number of bytes, or a size with a unit. */
export function sizeFlag(flag: string, text: string): number {
  const plain = parseInt64(text, 10);
  const bytes = plain.ok ? saturate(plain.value) : parseSize(text);
  if (bytes !== null) return bytes;
  const forms = 'a whole number of bytes, nor a size such as 500kB or 8MiB';
  throw new CtlError(ExitCode.error, `--${flag}: ${JSON.stringify(text)} is not ${forms}`);
}

/** Rewrites a duration such as `5m` as whole seconds, rounded up. Any other text stays as it is. */
export function inSeconds(text: string): string {
  const ms = parseLongDuration(text);
  return ms === undefined ? text : String(Math.ceil(ms / 1000));
}
