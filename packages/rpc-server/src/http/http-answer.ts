/** Sends whole answers over HTTP. */
import type { ServerResponse } from 'node:http';
import type { Requester } from '@understudy/protocol/internal';
import type { CallAccount } from '../memory/call-account.js';
import { scheduled } from '../memory/scheduled-pieces.js';
import { countUnsent } from './response-memory.js';

export function answerJson(response: ServerResponse, status: number, body: unknown): void {
  answer(response, status, 'application/json', JSON.stringify(body));
}

export function answerText(response: ServerResponse, status: number, text: string): void {
  answer(response, status, 'text/plain; charset=utf-8', text.endsWith('\n') ? text : `${text}\n`);
}

export function answer(response: ServerResponse, status: number, contentType: string, body: string): void {
  if (response.headersSent || response.destroyed) return;
  response.writeHead(status, {
    'content-type': contentType,
    'content-length': Buffer.byteLength(body),
    'x-content-type-options': 'nosniff',
  });
  response.end(body);
}

export async function answerInPieces(
  response: ServerResponse,
  status: number,
  contentType: string,
  pieces: Iterable<string>,
  requester: Requester,
  memory: CallAccount,
): Promise<void> {
  if (response.headersSent || response.destroyed) return;
  response.writeHead(status, { 'content-type': contentType, 'x-content-type-options': 'nosniff' });
  await writePieces(response, pieces, requester, memory);
  if (!response.destroyed) response.end();
}

/** Lets other work run in between, and creates pieces only as fast as the client reads them. */
export async function writePieces(
  response: ServerResponse,
  pieces: Iterable<string>,
  requester: Requester,
  memory: CallAccount,
): Promise<void> {
  for await (const piece of scheduled(requester, pieces, memory)) {
    if (response.destroyed) return;
    // A socket would keep a string, and its own copy as well.
    const hasRoom = response.write(Buffer.from(piece));
    countUnsent(response, memory);
    if (!hasRoom) await writable(response);
  }
}

/** Resolves also when the client has gone away. */
function writable(response: ServerResponse): Promise<void> {
  return new Promise((resolve) => {
    const goOn = (): void => {
      response.off('drain', goOn);
      response.off('close', goOn);
      resolve();
    };
    response.on('drain', goOn);
    response.on('close', goOn);
  });
}
