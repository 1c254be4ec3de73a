/** The answer to plain HTTP that is not forwarded: a redirect to a member, or 503. Every version of HTTP gets the same. */
import { type IncomingMessage, type ServerResponse, STATUS_CODES } from 'node:http';
import type { Duplex } from 'node:stream';
import { closeWith, rawHttpResponse } from '../http/closing-response.js';
import { wasForwarded } from '../http/forwarded.js';
import { answerText } from '../http/http-answer.js';
import { answerUnavailable } from '../http/unavailable.js';
import type { ForwardOptions } from './member-socket.js';

export interface RefusalDeps extends Pick<ForwardOptions, 'outage'> {
  /** For a request that is not forwarded: the reason, and the URL of a member to redirect to. */
  readonly refusal: () => { readonly text: string; readonly redirect: string | null };
  /** Chooses the member for a redirect, in place of that of `refusal`; null if there is none. Must not reject. */
  readonly redirectTarget?: (() => Promise<string | null>) | undefined;
}

interface Refusal {
  readonly status: number;
  readonly text: string;
  readonly headers: Readonly<Record<string, string>>;
}

const ALREADY_FORWARDED = 'this machine is a standby, and the request was forwarded once already';

/** Tells a client where to go instead. */
export function directionsTo(target: string | null): string {
  return target === null
    ? 'this machine is a standby and knows no member of the cluster now'
    : `this machine is a standby; the cluster is at ${target}`;
}

export async function refuseRequest(
  deps: RefusalDeps,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  request.resume();
  const { status, text, headers } = await refusalOf(deps, request);
  for (const [name, value] of Object.entries(headers)) response.setHeader(name, value);
  if (status === 503) answerUnavailable(request, response, text);
  else answerText(response, status, text);
}

export async function refuseUpgrade(deps: RefusalDeps, request: IncomingMessage, socket: Duplex): Promise<void> {
  socket.on('error', () => socket.destroy());
  const { status, text, headers } = await refusalOf(deps, request);
  closeWith(socket, rawHttpResponse(`${status} ${STATUS_CODES[status]}`, text, headers));
}

async function refusalOf(deps: RefusalDeps, { headers, url = '/' }: IncomingMessage): Promise<Refusal> {
  const unavailable = (text: string): Refusal => ({
    status: 503,
    text: deps.outage?.() ?? text,
    headers: { 'Retry-After': '1' },
  });
  const { text, redirect } = deps.refusal();
  if (redirect === null) return unavailable(text);
  if (wasForwarded(headers)) return unavailable(ALREADY_FORWARDED);
  const target = deps.redirectTarget === undefined ? redirect : await deps.redirectTarget();
  if (target === null) return unavailable(directionsTo(null));
  // The request line may have a whole URL, as for a proxy.
  const path = url.replace(/^[a-z]+:\/\/[^/]*/i, '');
  return { status: 307, text: directionsTo(target), headers: { Location: `${target}${path}` } };
}
