// Conversions between bytes and text, in Node and browsers. Node's own are several times as fast for short texts such
// as keys.

const encoder = new TextEncoder();
// A byte order mark at the beginning is part of the value.
const decoder = new TextDecoder('utf-8', { ignoreBOM: true });
const hasBuffer = typeof Buffer !== 'undefined';

export function encodeText(text: string): Uint8Array {
  return hasBuffer ? Buffer.from(text, 'utf8') : encoder.encode(text);
}

/** What is not UTF-8 reads as U+FFFD. */
export function decodeText(bytes: Uint8Array): string {
  if (!hasBuffer) return decoder.decode(bytes);
  return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8');
}

export function joinBytes(...parts: readonly Uint8Array[]): Uint8Array {
  const whole = new Uint8Array(parts.reduce((sum, { length }) => sum + length, 0));
  let at = 0;
  for (const part of parts) {
    whole.set(part, at);
    at += part.length;
  }
  return whole;
}

/** Below zero if `a` comes first, in the order of keys. */
export function compareBytes(a: Uint8Array, b: Uint8Array): number {
  const shorter = Math.min(a.length, b.length);
  for (let i = 0; i < shorter; i++) {
    const difference = (a[i] as number) - (b[i] as number);
    if (difference !== 0) return difference;
  }
  return a.length - b.length;
}

/** One character for each byte: a key for a Map that keeps all bytes apart, and sorts as they do. */
export function binaryText(bytes: Uint8Array): string {
  return Array.from(bytes, (byte) => String.fromCharCode(byte)).join('');
}
