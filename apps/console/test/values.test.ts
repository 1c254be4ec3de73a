/** How the bytes of keys and values are shown and edited. */
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { escapeBytes, fromHex, unescapeBytes } from '../src/keys/byte-escapes.js';
import { bytesOf, draftOf } from '../src/keys/draft.js';
import { formatsOf, kubernetesKindOf, shown } from '../src/keys/formats.js';
import { jsonErrorOf, looksLikeJson } from '../src/keys/json-check.js';

const utf8 = (text: string): Uint8Array => new TextEncoder().encode(text);
const PIECES = [
  '\\',
  ' ',
  '/',
  '\u0301',
  'а',
  'x',
  'X',
  '5c',
  'ff',
  '\r',
  '\n',
  '\t',
  '\0',
  'é',
  '😀',
  '\ufeff',
  '\u202e',
].map((text) => [...utf8(text)]);
/** Full of what a careless spelling would confuse. */
const awkward = fc
  .array(fc.oneof(fc.constantFrom(...PIECES), fc.array(fc.nat(255), { maxLength: 4 })))
  .map((pieces) => Uint8Array.from(pieces.flat()));

it('a spelt key is one visible line, and reads back as the same bytes', async () => {
  expect(escapeBytes(Uint8Array.of(...utf8('C:\\tmp/é\u202e\n'), 0xff))).toBe('C:\\tmp/é\\xe2\\x80\\xae\\x0a\\xff');
  await fc.assert(
    fc.property(awkward, (bytes) => {
      expect(escapeBytes(bytes)).not.toMatch(/\p{Cc}/u);
      expect(unescapeBytes(escapeBytes(bytes))).toEqual(bytes);
    }),
    { numRuns: 500 },
  );
});

it.each(['text', 'escaped', 'hex'] as const)('a value survives a text field as %s', async (notation) => {
  await fc.assert(
    fc.property(awkward, (bytes) => {
      const draft = draftOf(bytes, notation);
      const typed = draft.notation === 'file' ? draft : { ...draft, text: draft.text.replace(/\r\n?/g, '\n') };
      expect(bytesOf(typed)).toEqual(bytes);
    }),
    { numRuns: 500 },
  );
});

it.each([
  ['db host/größe/ключ', 'db host/größe/ключ'],
  ['latency_\u03bcs', 'latency_\u03bcs'],
  ['t\u03bfp', 't\\xce\\xbfp'],
  [' a  b /c ', '\\x20a\\x20\\x20b\\x20/c\\x20'],
  ['a\u00a0b\u200d', 'a\\xc2\\xa0b\\xe2\\x80\\x8d'],
  ['cafe\u0301', 'cafe\\xcc\\x81'],
  ['p\u0430y', 'p\\xd0\\xb0y'],
])('the key %j is displayed as %s', (key, displayed) => {
  expect(escapeBytes(utf8(key))).toBe(displayed);
});

it.each([
  ['a\r\n', 'a\nC:\\x64\n', 'a\r\nC:\\x64\r\n'],
  ['a\r\nb\nc\r\nd\r', 'new\nb\nc\nd\n\\x64', 'new\r\nb\nc\r\nd\r\\x64'],
  ['\x1b[0m', '\x1b[0m\n\\x64', '\x1b[0m\n\\x64'],
])('an edit of %j is stored as typed, with its line ends', (original, text, stored) => {
  const edited = { ...draftOf(utf8(original)), text };
  expect(bytesOf(edited)).toEqual(utf8(stored));
});

it('JSON is checked, but an INI file or a template is not taken for it', () => {
  const isFlagged = (text: string): boolean => looksLikeJson(utf8(text)) && jsonErrorOf(utf8(text)) !== undefined;
  expect(['{"a":1,}', '[1', '\ufeff{}', '[main]', '{{ name }}'].filter(isFlagged)).toEqual(['{"a":1,}', '[1']);
});

it('wrong hex names its fault', () => {
  expect(() => fromHex('0a 1g')).toThrow('“g” is not');
  expect(() => fromHex('0a 1')).toThrow('only one');
});

it('JSON is indented, and no number or name changes', () => {
  const value = utf8('{"2":9007199254740993,"1":[],"1":["a,\\"{"]}');
  expect([value, utf8('\ufeff{}')].map((each) => formatsOf(each)[0])).toEqual(['json', 'json']);
  expect(shown(value, 'json', 1000)).toBe('{\n  "2": 9007199254740993,\n  "1": [],\n  "1": [\n    "a,\\"{"\n  ]\n}');
});

const field = (number: number, ...parts: (string | number[])[]): number[] => {
  const body = parts.flatMap((part) => (typeof part === 'string' ? [...utf8(part)] : part));
  return [8 * number + 2, body.length, ...body];
};
const MAGIC = [...utf8('k8s\0')];

it('a Kubernetes object shows its kind and its fields', () => {
  const metadata = field(1, field(1, 'web'), field(11, field(1, 'app'), field(2, 'shop')));
  const object = field(2, metadata, field(2, [8, 3], field(2, field(1, 'nginx'))));
  const value = Uint8Array.from([...MAGIC, ...field(1, field(1, 'v1'), field(2, 'Pod')), ...object]);
  expect([formatsOf(value)[0], kubernetesKindOf(value)]).toEqual(['kubernetes', 'Pod v1']);
  expect(shown(value, 'kubernetes', 1000)).toBe(
    'apiVersion: v1\nkind: Pod\nmetadata:\n  name: web\n  labels:\n    key: app\n    value: shop\n2:\n  1: 3\n  2:\n    1: nginx',
  );
  expect(formatsOf(value.subarray(0, -1))[0]).toBe('hex');
});

it('any bytes can be shown in each format that is offered', async () => {
  await fc.assert(
    fc.property(fc.constantFrom([], MAGIC, [0x7b]), awkward, (start, rest) => {
      const value = Uint8Array.of(...start, ...rest, 0x2e);
      for (const format of formatsOf(value)) expect(shown(value, format, 100)).not.toBe('');
    }),
  );
});
