/** A value while it is edited. Each notation returns exactly the bytes that it was made from. */
import { escapeBytes, fromHex, hexOf, textOf, unescapeBytes } from './byte-escapes.js';
import { restoreLineEnds, withLineFeeds } from './line-ends.js';

/** A text field with more makes every keystroke slow. */
const MAX_TYPED_BYTES = 100_000;

export type Notation = 'text' | 'escaped' | 'hex';

export type Draft =
  | { readonly notation: 'text'; readonly text: string; readonly original: string }
  | { readonly notation: 'escaped' | 'hex'; readonly text: string }
  | { readonly notation: 'file'; readonly bytes: Uint8Array };

/** Bytes that are not text get the notation `escaped` in place of `text`. */
export function draftOf(bytes: Uint8Array, notation: Notation = 'text'): Draft {
  if (bytes.length > MAX_TYPED_BYTES) return { notation: 'file', bytes };
  if (notation === 'hex') return { notation, text: hexOf(bytes).join(' ') };
  const text = notation === 'text' ? textOf(bytes) : null;
  return text === null || text.includes('\0')
    ? { notation: 'escaped', text: escapeBytes(bytes, { keepLines: true }) }
    : { notation: 'text', text: withLineFeeds(text), original: text };
}

/** Throws an error that says what is wrong. */
export function bytesOf(draft: Draft): Uint8Array {
  if (draft.notation === 'file') return draft.bytes;
  if (draft.notation === 'text') return new TextEncoder().encode(restoreLineEnds(draft.text, draft.original));
  return draft.notation === 'hex' ? fromHex(draft.text) : unescapeBytes(draft.text);
}

/** Undefined while the text is not valid in its notation. */
export function validBytesOf(draft: Draft): Uint8Array | undefined {
  try {
    return bytesOf(draft);
  } catch {
    return undefined;
  }
}
