/** The ways to show a value. */

import { escapeBytes, hexOf, plainTextOf, textOf } from './byte-escapes.js';
import { kubernetesObjectOf } from './kubernetes.js';

export type Format = 'kubernetes' | 'json' | 'text' | 'hex';

export const FORMAT_TITLES: Readonly<Record<Format, string>> = {
  kubernetes: 'Kubernetes',
  json: 'JSON',
  text: 'Text',
  hex: 'Hex',
};

const HEX_ROW = 16;
const MAX_INDENT = 32;
/** A string, an empty list or object, a sign, or a number or word. */
const JSON_TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\[\s*\]|\{\s*\}|[[\]{},:]|[^\s[\]{},:"]+/g;

/** Those that fit the value, the best one first. */
export function formatsOf(value: Uint8Array): [Format, ...Format[]] {
  if (kubernetesObjectOf(value) !== null) return ['kubernetes', 'text', 'hex'];
  const text = textOf(value);
  if (text === null || text.includes('\0')) return ['hex', 'text'];
  return jsonOf(text) === null ? ['text', 'hex'] : ['json', 'text', 'hex'];
}

/** Such as `Pod v1`, also for custom resources, which are stored as JSON. */
export function kubernetesKindOf(value: Uint8Array): string | null {
  const { kind, apiVersion } = kubernetesObjectOf(value) ?? jsonOf(textOf(value) ?? '') ?? {};
  return typeof kind === 'string' && typeof apiVersion === 'string' ? `${kind} ${apiVersion}`.slice(0, 100) : null;
}

/** The work ends soon after `limit` characters, so the result may be longer than that, and still not whole. */
export function shown(value: Uint8Array, format: Format, limit: number): string {
  if (format === 'hex') return hexDump(value.subarray(0, limit / 4));
  if (format === 'kubernetes') return kubernetesObjectOf(value)?.fields() ?? shown(value, 'hex', limit);
  const text = textOf(value);
  if (format === 'json' && text !== null && jsonOf(text) !== null) return indented(text, limit);
  return plainTextOf(value) ?? escapeBytes(value.subarray(0, 4 * (limit + 1)), { keepLines: true });
}

function jsonOf(text: string): Record<string, unknown> | null {
  try {
    return /^\s*[[{]/.test(text) ? JSON.parse(text.replace(/^\ufeff/, '')) : null;
  } catch {
    return null;
  }
}

/** Token by token, since parsing would round large numbers and reorder or drop names. */
function indented(json: string, limit: number): string {
  let [text, depth] = ['', 0];
  const newLine = (): string => `\n${'  '.repeat(Math.min(depth, MAX_INDENT))}`;
  for (const [token] of json.matchAll(JSON_TOKEN)) {
    if (text.length > limit) break;
    if (token === '{' || token === '[') {
      depth += 1;
      text += token + newLine();
    } else if (token === '}' || token === ']') {
      depth -= 1;
      text += newLine() + token;
    } else text += token === ',' ? `,${newLine()}` : token === ':' ? ': ' : token;
  }
  return text;
}

function hexDump(bytes: Uint8Array): string {
  const lines: string[] = [];
  for (let at = 0; at < bytes.length; at += HEX_ROW) {
    const row = bytes.subarray(at, at + HEX_ROW);
    const letters = Array.from(row, (byte) => (byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : '.'));
    const digits = hexOf(row).join(' ');
    lines.push(`${at.toString(16).padStart(6, '0')}  ${digits.padEnd(3 * HEX_ROW)} ${letters.join('')}`);
  }
  return lines.join('\n');
}
