/**
 * Reads an object as Kubernetes stores it: `k8s\0`, then protobuf. The page has no schemas, so only the fields that all
 * objects share have names; the others have their numbers.
 */

import { type RawField, readFields } from '@understudy/protocol/internal';
import { escapeBytes, plainTextOf } from './byte-escapes.js';

export interface KubernetesObject {
  readonly apiVersion: string;
  readonly kind: string;
  /** As indented lines. */
  fields(): string;
}

interface Names {
  readonly [field: number]: string | readonly [name: string, fields: Names];
}

const MAGIC = 'k8s\0';
const MAX_DEPTH = 16;
const MAX_FIELDS = 20_000;
const PAIR: Names = { 1: 'key', 2: 'value' };
const TIME: Names = { 1: 'seconds', 2: 'nanos' };
const METADATA: Names = {
  1: 'name',
  2: 'generateName',
  3: 'namespace',
  4: 'selfLink',
  5: 'uid',
  6: 'resourceVersion',
  7: 'generation',
  8: ['creationTimestamp', TIME],
  9: ['deletionTimestamp', TIME],
  10: 'deletionGracePeriodSeconds',
  11: ['labels', PAIR],
  12: ['annotations', PAIR],
  13: [
    'ownerReferences',
    { 1: 'kind', 3: 'name', 4: 'uid', 5: 'apiVersion', 6: 'controller', 7: 'blockOwnerDeletion' },
  ],
  14: 'finalizers',
  17: ['managedFields', { 1: 'manager', 2: 'operation', 3: 'apiVersion', 4: ['time', TIME], 6: 'fieldsType' }],
};

/** Null if the value is something else. */
export function kubernetesObjectOf(value: Uint8Array): KubernetesObject | null {
  if (String.fromCharCode(...value.subarray(0, MAGIC.length)) !== MAGIC) return null;
  const envelope = fieldsOf(value.subarray(MAGIC.length));
  const type = fieldsOf(bytesAt(envelope, 1));
  const object = fieldsOf(bytesAt(envelope, 2));
  if (object === null || bytesAt(type, 2).length === 0) return null;
  const [apiVersion, kind] = [escapeBytes(bytesAt(type, 1)), escapeBytes(bytesAt(type, 2))];
  const fields = (): string =>
    [`apiVersion: ${apiVersion}`, `kind: ${kind}`, ...linesOf(object, { 1: ['metadata', METADATA] }, 0)].join('\n');
  return { apiVersion, kind, fields };
}

function linesOf(fields: readonly RawField[], names: Names, depth: number): string[] {
  return fields.flatMap(([number, value]) => {
    const known = names[number] ?? String(number);
    const [name, inner] = typeof known === 'string' ? [known, undefined] : known;
    const label = `${'  '.repeat(depth)}${name}:`;
    if (typeof value === 'bigint') return `${label} ${value}`;
    if (value.length === 0) return [];
    // A message begins with a tag, and that of its first field is a line break.
    const text = inner === undefined && value[0] !== 0x0a ? plainTextOf(value) : null;
    const message = text === null && depth < MAX_DEPTH ? fieldsOf(value) : null;
    return message === null ? `${label} ${escapeBytes(value)}` : [label, ...linesOf(message, inner ?? {}, depth + 1)];
  });
}

function bytesAt(fields: readonly RawField[] | null, wanted: number): Uint8Array {
  const value = fields?.find(([number]) => number === wanted)?.[1];
  return typeof value === 'object' ? value : new Uint8Array(0);
}

/** Null unless all the bytes are a message. */
function fieldsOf(bytes: Uint8Array): RawField[] | null {
  const fields: RawField[] = [];
  try {
    for (const field of readFields(bytes)) {
      if (fields.length === MAX_FIELDS) return null;
      fields.push(field);
    }
  } catch {
    return null;
  }
  return fields;
}
