/** Answers a request that no member serves. A client of the JSON gateway gets an error in that format. */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { findMethodByHttpPath, gatewayError, RpcError, StatusCode } from '@understudy/protocol';
import { answerJson, answerText } from './http-answer.js';
import { pathOf } from './http-request.js';

export function answerUnavailable(
  request: IncomingMessage,
  response: ServerResponse,
  text: string,
  outcome: RpcError['outcome'],
): void {
  if (findMethodByHttpPath(pathOf(request)) === undefined) {
    answerText(response, 503, text);
    return;
  }
  const { status, body } = gatewayError(new RpcError(StatusCode.UNAVAILABLE, text, { outcome, retryable: true }));
  answerJson(response, status, body);
}
