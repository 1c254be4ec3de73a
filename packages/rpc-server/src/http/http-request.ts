/** Reads the path and the body of an HTTP request; the body whole or value by value, with limits on size and time. */

import type { IncomingMessage } from 'node:http';
import { etcdErrors, RpcError, StatusCode } from '@understudy/protocol';
import { StreamDecoder } from '@understudy/text-files/internal';
import { addressOf } from './abuse-log.js';
import { decodeJson, undecodable } from './json-bytes.js';
import { JsonValues } from './json-values.js';

/** A body that is one message arrives within this time. */
const BODY_TIMEOUT_MS = 60_000;

/** Without the query. */
export function pathOf(request: Pick<IncomingMessage, 'url'>): string {
  return (request.url ?? '/').split('?', 1)[0] as string;
}

/** As `readBytes`, for JSON. */
export function readBody(request: IncomingMessage, maxBytes: number, timeoutMs?: number): Promise<string> {
  return readBytes(request, maxBytes, timeoutMs).then(decodeJson);
}

/** Rejects with an RpcError; the rest of the body is then discarded as it arrives. */
export function readBytes(request: IncomingMessage, maxBytes: number, timeoutMs = BODY_TIMEOUT_MS): Promise<Buffer> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    const late = setTimeout(() => refuse(cancelled(`the body took longer than ${timeoutMs} ms`)), timeoutMs);
    const refuse = (error: RpcError): void => {
      clearTimeout(late);
      chunks.length = 0;
      reject(error);
    };
    request.on('data', (chunk: Buffer) => {
      bytes += chunk.length;
      if (bytes > maxBytes) refuse(RpcError.from(etcdErrors.requestTooLarge));
      else chunks.push(chunk);
    });
    request.on('end', () => {
      clearTimeout(late);
      resolve(Buffer.concat(chunks));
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
  /** A value is longer than the limit, or is not text. */
  onError(error: Error): void;
}

/** Reads JSON values that follow each other. An incomplete one at the end is passed on too. */
export function readValues(request: IncomingMessage, maxBytes: number, reader: ValueReader): void {
  const values = new JsonValues();
  const decoder = new StreamDecoder();
  let wanted = true;
  const refuse = (error: Error): void => {
    wanted = false;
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
