/** Ranges of keys, and which of them a user may read and write. */
import { prefixEnd } from '@understudy/client';
import { type Permission, PermissionType } from '@understudy/protocol';

/** From `from` up to `to`, which is not part of it; null is the end of all keys. */
export interface Span {
  readonly from: Uint8Array;
  readonly to: Uint8Array | null;
}

/** Both lists are in order, and their spans do not touch. */
export interface KeyPermissions {
  readonly read: readonly Span[];
  readonly write: readonly Span[];
}

const FIRST_KEY = Uint8Array.of(0);

export function compareKeys(a: Uint8Array, b: Uint8Array): number {
  const at = a.findIndex((byte, index) => byte !== b[index]);
  return at === -1 || at >= b.length ? a.length - b.length : (a[at] as number) - (b[at] as number);
}

export function keyAfter(key: Uint8Array): Uint8Array {
  const next = new Uint8Array(key.length + 1);
  next.set(key);
  return next;
}

export function spanOfKey(key: Uint8Array): Span {
  return { from: key, to: keyAfter(key) };
}

export function spanOfPrefix(prefix: Uint8Array): Span {
  return spanOfRange({ key: prefix, rangeEnd: prefixEnd(prefix) });
}

function spanOfRange({ key, rangeEnd }: Pick<Permission, 'key' | 'rangeEnd'>): Span {
  if (rangeEnd.length === 0) return spanOfKey(key);
  return { from: key.length === 0 ? FIRST_KEY : key, to: compareKeys(rangeEnd, FIRST_KEY) === 0 ? null : rangeEnd };
}

/** In the form that the client takes. */
export function rangeOf({ from, to }: Span): { from: Uint8Array; to: Uint8Array } {
  return { from, to: to ?? FIRST_KEY };
}

export function accessOf(permissions: readonly Permission[]): KeyPermissions {
  const without = (type: PermissionType): Span[] =>
    merged(permissions.filter(({ permType }) => permType !== type).map(spanOfRange));
  return { read: without(PermissionType.WRITE), write: without(PermissionType.READ) };
}

/** The parts of `wanted` that are in `spans`. */
export function within(spans: readonly Span[], wanted: Span): Span[] {
  return spans
    .map(({ from, to }) => ({
      from: compareKeys(from, wanted.from) > 0 ? from : wanted.from,
      to: compareEnds(to, wanted.to) < 0 ? to : wanted.to,
    }))
    .filter(({ from, to }) => compareEnds(from, to) < 0);
}

export function covers(spans: readonly Span[], wanted: Span): boolean {
  return spans.some(({ from, to }) => compareKeys(from, wanted.from) <= 0 && compareEnds(to, wanted.to) >= 0);
}

function compareEnds(a: Uint8Array | null, b: Uint8Array | null): number {
  return a === null || b === null ? Number(a === null) - Number(b === null) : compareKeys(a, b);
}

function merged(spans: Span[]): Span[] {
  const result: Span[] = [];
  for (const span of spans.sort((a, b) => compareKeys(a.from, b.from))) {
    const last = result.at(-1);
    if (last === undefined || compareEnds(last.to, span.from) < 0) result.push(span);
    else if (compareEnds(span.to, last.to) > 0) result[result.length - 1] = { from: last.from, to: span.to };
  }
  return result;
}
