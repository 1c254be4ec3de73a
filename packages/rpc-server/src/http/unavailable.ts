/** Answers a request that no member serves. A client of the JSON gateway gets an error in that format. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { findMethodByHttpPath, gatewayError, StatusCode } from '@understudy/protocol';
import { answer } from './http-answer.js';
import { pathOf } from './http-request.js';

export function answerUnavailable({ url }: IncomingMessage, response: ServerResponse, text: string): void {
  const { contentType, body } = unavailableBody(url, text);
  answer(response, 503, contentType, body);
}

export function unavailableBody(url: string | undefined, text: string): { contentType: string; body: string } {
  if (findMethodByHttpPath(pathOf({ url })) === undefined) {
    return { contentType: 'text/plain; charset=utf-8', body: `${text}\n` };
  }
  const { body } = gatewayError({ code: StatusCode.UNAVAILABLE, text });
  return { contentType: 'application/json', body: JSON.stringify(body) };
}
