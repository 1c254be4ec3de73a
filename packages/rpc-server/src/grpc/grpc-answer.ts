/** The header blocks of gRPC answers: before the messages, after them, and instead of them. */
import { encodeGrpcStatusText, type RpcStatus, StatusCode } from '@understudy/protocol';
import { encodeFields } from '../http2/hpack-encoder.js';
import type { Http2Stream } from '../http2/http2-stream.js';
import { ACCEPTED_ENCODINGS } from './grpc-request.js';

const FIELDS = { ':status': '200', 'content-type': 'application/grpc' } as const;
/** A header block must fit into one frame of 16 KiB, and escaping makes a text up to three times as long. */
const MAX_TEXT_BYTES = 4000;

export const HEADERS = encodeFields(FIELDS);
export const OK_TRAILERS = encodeFields({ 'grpc-status': '0' });

export type Status = Pick<RpcStatus, 'code' | 'text'>;

/**
 * Ends an answer with an error, however much of it was sent. Clients report a status within a message as an internal
 * error, and so they do most resets. So if they are to retry, they lose the connection instead.
 */
export function failAnswer(stream: Http2Stream, status: Status, isWithinMessage: boolean): void {
  if (!stream.headersSent) stream.sendHeaders(trailersOnly(status), true);
  else if (isWithinMessage && status.code === StatusCode.UNAVAILABLE) stream.connection.disconnect();
  else stream.end(encodeFields(statusFields(status)));
}

/** An answer that consists of a status only. */
export function trailersOnly(status: Status): Uint8Array {
  return encodeFields({ ...FIELDS, 'grpc-accept-encoding': ACCEPTED_ENCODINGS, ...statusFields(status) });
}

function statusFields({ code, text }: Status): Record<string, string> {
  return { 'grpc-status': String(code), 'grpc-message': encodeGrpcStatusText(shortened(text)) };
}

function shortened(text: string): string {
  if (3 * text.length <= MAX_TEXT_BYTES) return text;
  // Decodes as a stream, so that a character that was cut in two is left out.
  return new TextDecoder().decode(Buffer.from(text).subarray(0, MAX_TEXT_BYTES), { stream: true });
}
