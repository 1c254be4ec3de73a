/** Reads the path and the body of an HTTP request; the body whole or value by value, with limits on size and time. */

import type { IncomingMessage } from 'node:http';
import { etcdErrors, RpcError, StatusCode } from '@understudy/protocol';
import { StreamDecoder } from '@understudy/text-files/internal';
import { addressOf } from '../calls/abuse-log.js';
import { Arrival } from '../memory/arrival.js';
import type { CallAccount } from '../memory/call-account.js';
import { JSON_FACTOR, TINY_MESSAGE_BYTES } from '../memory/costs.js';
import { decodeJson, undecodable } from './json-bytes.js';
import { JsonValues } from './json-values.js';

/** A body that is one message arrives within this time. */
const BODY_TIMEOUT_MS = 60_000;

/** Without the query. */
export function pathOf(request: Pick<IncomingMessage, 'url'>): string {
  return (request.url ?? '/').split('?', 1)[0] as string;
}

/** As `readBytes`, for JSON. */
export function readBody(
  request: IncomingMessage,
  maxBytes: number,
  memory: CallAccount,
  timeoutMs?: number,
): Promise<string> {
  return readBytes(request, maxBytes, memory, timeoutMs).then(decodeJson);
}

/**
 * Takes memory for the body, at its stated length if it has one. Rejects with an RpcError; the rest of the body is then
 * discarded as it arrives.
 */
export function readBytes(
  request: IncomingMessage,
  maxBytes: number,
  memory: CallAccount,
  timeoutMs = BODY_TIMEOUT_MS,
): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const statedBytes = Number(request.headers['content-length']) || 0;
    const arrival = new Arrival(memory);
    let chunks: Buffer[] | null = [];
    let bytes = 0;
    const late = setTimeout(() => refuse(cancelled(`the body took longer than ${timeoutMs} ms`)), timeoutMs);
    const end = (): void => {
      clearTimeout(late);
      arrival.end();
      chunks = null;
    };
    const refuse = (error: RpcError): void => {
      end();
      reject(error);
    };
    request.on('data', (chunk: Buffer) => {
      if (chunks === null) return;
      bytes += chunk.length;
      const length = Math.max(bytes, statedBytes);
      if (length > maxBytes) refuse(RpcError.from(etcdErrors.requestTooLarge));
      else if (length <= TINY_MESSAGE_BYTES || arrival.needs(JSON_FACTOR * length)) chunks.push(chunk);
      else refuse(memory.refusal());
    });
    request.on('end', () => {
      if (chunks !== null) resolve(Buffer.concat(chunks));
      end();
    });
    request.on('error', () => refuse(cancelled('the request was cut off')));
    request.on('close', () => refuse(cancelled('the request was cut off')));
  });
}

function cancelled(text: string): RpcError {
  return new RpcError(StatusCode.CANCELLED, text, { outcome: 'not-applied' });
}

export interface ValueReader {
  /** Gets the text of a value. Returns false to stop. */
  onValue(text: string): boolean;
  /** The body has ended; not called after `onValue` has returned false. */
  onEnd(): void;
  /** A value is longer than the limit, is not text, or finds the memory budget busy. */
  onError(error: Error): void;
}

/** Reads JSON values that follow each other. An incomplete one at the end is passed on too. */
export function readValues(request: IncomingMessage, maxBytes: number, memory: CallAccount, reader: ValueReader): void {
  const values = new JsonValues();
  const decoder = new StreamDecoder();
  const arrival = new Arrival(memory);
  let wanted = true;
  const dropValue = (): void => {
    arrival.end();
    memory.dropRequest();
  };
  request.on('close', dropValue);
  const refuse = (error: Error): void => {
    wanted = false;
    dropValue();
    reader.onError(error);
  };
  request.on('data', (chunk: Buffer) => {
    if (!wanted) return;
    const text = decoder.push(chunk);
    if (text === null) return refuse(undecodable());
    const complete = values.push(text);
    if (values.pending > maxBytes || complete.some((value) => value.length > maxBytes)) {
      return refuse(RpcError.from(etcdErrors.requestTooLarge));
    }
    wanted = complete.every((value) => reader.onValue(value));
    if (complete.length > 0) dropValue();
    const isHeld = !wanted || values.pending <= TINY_MESSAGE_BYTES || arrival.needs(JSON_FACTOR * values.pending);
    if (!isHeld) refuse(memory.refusal());
  });
  request.on('end', () => {
    if (!wanted) return;
    const text = decoder.end();
    if (text === null) return refuse(undecodable());
    const rest = values.rest() + text;
    if (rest === '' || reader.onValue(rest)) reader.onEnd();
  });
}

/** The address and port that a request comes from. One over HTTP/2 has no socket, and names them itself. */
export function clientOf(request: IncomingMessage & { readonly clientAddress?: string }): string {
  return request.clientAddress ?? addressOf(request.socket);
}
