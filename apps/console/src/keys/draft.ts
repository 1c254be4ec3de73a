/** A value while it is edited. Each notation returns exactly the bytes that it was made from. */
import { escapeBytes, fromHex, hexOf, plainTextOf, unescapeBytes } from './byte-escapes.js';

/** A text field with more makes every keystroke slow. */
const MAX_TYPED_BYTES = 100_000;

export type Notation = 'text' | 'escaped' | 'hex';

export type Draft =
  | { readonly notation: Notation; readonly text: string }
  | { readonly notation: 'file'; readonly bytes: Uint8Array };

/** Bytes that are not plain text get the notation `escaped` in place of `text`. */
export function draftOf(bytes: Uint8Array, notation: Notation = 'text'): Draft {
  if (bytes.length > MAX_TYPED_BYTES) return { notation: 'file', bytes };
  if (notation === 'hex') return { notation, text: hexOf(bytes).join(' ') };
  const text = notation === 'text' ? plainTextOf(bytes) : null;
  return text === null
    ? { notation: 'escaped', text: escapeBytes(bytes, { keepLines: true }) }
    : { notation: 'text', text };
}

/** Throws an error that says what is wrong. */
export function bytesOf(draft: Draft): Uint8Array {
  if (draft.notation === 'file') return draft.bytes;
  if (draft.notation === 'hex') return fromHex(draft.text);
  return draft.notation === 'escaped' ? unescapeBytes(draft.text) : new TextEncoder().encode(draft.text);
}
