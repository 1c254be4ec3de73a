// Checks a request message that a caller built: a field of a wrong type would be encoded as an empty one.
import type { FieldDescriptor, MessageType } from '@understudy/protocol';
import { wrong } from '../contracts/arguments.js';

type Check = readonly [expected: string, fits: (value: unknown) => boolean];

const isWhole = (value: unknown): boolean => Number.isInteger(value) || Math.abs(value as number) === Infinity;
const WHOLE: Check = ['a whole number', (value) => typeof value === 'number' && isWhole(value)];
const WIDE: Check = ['a whole number', (value) => typeof value === 'bigint' || isWhole(value)];

const CHECKS: Readonly<Record<FieldDescriptor['type'], Check>> = {
  bytes: ['bytes', (value) => ArrayBuffer.isView(value)],
  string: ['a text', (value) => typeof value === 'string'],
  bool: ['true or false', (value) => typeof value === 'boolean'],
  exact64: ['a bigint', (value) => typeof value === 'bigint'],
  wide64: WIDE,
  message: ['an object', (value) => typeof value === 'object' && value !== null],
  int64: WHOLE,
  uint64: WIDE,
  uint32: WHOLE,
  enum: WHOLE,
};

/**
 * Returns the message, with defaults for missing fields.
 * @throws ClientError INVALID_ARGUMENT, naming the field
 */
export function checkMessage<T extends object>(type: MessageType<T>, message: T, path = ''): T {
  const whole = type.create(message);
  for (const field of type.fields) {
    const name = `${path}${field.localName}`;
    const value = (whole as Readonly<Record<string, unknown>>)[field.localName];
    if (!field.repeated) checkField(field, value, name);
    else if (!Array.isArray(value)) throw wrong(name, value, 'a list');
    else for (const [index, each] of value.entries()) checkField(field, each, `${name}[${index}]`);
  }
  return whole;
}

function checkField(field: FieldDescriptor, value: unknown, name: string): void {
  const optional = field.oneof !== undefined || field.type === 'message';
  if (value === undefined && optional && !field.repeated) return;
  const [expected, fits] = CHECKS[field.type];
  if (!fits(value)) throw wrong(name, value, expected);
  if (field.messageType !== undefined) checkMessage(field.messageType(), value as object, `${name}.`);
}
