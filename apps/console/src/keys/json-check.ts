/** Whether a value is JSON. It is checked as bytes, so the notation in which it was entered makes no difference. */
import { textOf } from './byte-escapes.js';

/** It drops a byte order mark. */
const decoder = new TextDecoder('utf-8', { fatal: true });

/** The parser's complaint; undefined for valid JSON. */
export function jsonErrorOf(value: Uint8Array): string | undefined {
  try {
    JSON.parse(decoder.decode(value));
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/** It begins like a JSON object or array, unlike an INI section or a template. */
export function looksLikeJson(value: Uint8Array): boolean {
  return /^\s*(\{(?![{%])|\[\s*[[\]{"\d])/.test(textOf(value) ?? '');
}
