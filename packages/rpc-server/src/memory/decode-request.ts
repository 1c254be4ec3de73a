/**
 * Decodes requests, on every transport. An element of a list may have two bytes on the wire, and hundreds in memory. So
 * the elements are counted first, and a request that does not fit is never decoded.
 */
import { type MessageType, type MethodDescriptor, parseJson } from '@understudy/protocol';
import { countEncodedElements } from '@understudy/protocol/internal';
import type { CallAccount } from './call-account.js';
import { ELEMENT_BYTES, PROTOBUF_FACTOR, TINY_MESSAGE_BYTES } from './costs.js';

/** An operation of a transaction has about this many commas and braces in JSON. */
const MARKS_PER_ELEMENT = 4;

/**
 * The call holds the memory of the decoded request until it ends.
 * @throws RpcError if that memory is not available, and ProtocolError if the request is malformed
 */
export function decodeRequest(type: MessageType<object>, payload: Uint8Array, memory: CallAccount): object {
  if (payload.length > TINY_MESSAGE_BYTES) memory.holdDecoded(ELEMENT_BYTES * countEncodedElements(type, payload));
  return type.decode(payload);
}

/** Like `decodeRequest`, for JSON. */
export function parseRequest(type: MessageType<object>, text: string, memory: CallAccount): object {
  if (text.length > TINY_MESSAGE_BYTES) memory.holdDecoded(jsonBytes(text));
  return parseJson(type, text);
}

/** Decodes a message of a stream. The result does not keep the received frame in memory, which may be far longer. */
export function decodeMessage(method: MethodDescriptor, payload: Uint8Array, memory: CallAccount): object {
  const { input } = method;
  const message = decodeRequest(input, payload, memory);
  handOver(method, payload.length, memory);
  const mayHaveViews = input.fields.some(({ type }) => type === 'bytes' || type === 'message');
  return mayHaveViews ? input.decode(new Uint8Array(input.encode(message))) : message;
}

/** Like `decodeMessage`, for JSON. */
export function parseMessage(method: MethodDescriptor, text: string, memory: CallAccount): object {
  const message = parseRequest(method.input, text, memory);
  handOver(method, text.length, memory);
  return message;
}

/** The only request of a stream stays as long as the stream. Of other messages, the handler counts what it keeps. */
function handOver({ kind }: MethodDescriptor, length: number, memory: CallAccount): void {
  memory.dropRequest();
  const stays = kind === 'server-stream' && length > TINY_MESSAGE_BYTES;
  if (stays && !memory.keep(PROTOBUF_FACTOR * length)) throw memory.refusal();
}

function jsonBytes(text: string): number {
  let marks = 0;
  for (const mark of [',', '{', '[']) {
    for (let at = text.indexOf(mark); at >= 0; at = text.indexOf(mark, at + 1)) marks += 1;
  }
  return Math.ceil((ELEMENT_BYTES * marks) / MARKS_PER_ELEMENT);
}
