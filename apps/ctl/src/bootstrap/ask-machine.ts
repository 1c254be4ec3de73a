// The requests of `bootstrap` to one machine of a cluster folder.
import { once } from 'node:events';
import { type IncomingMessage, request as requestHttp } from 'node:http';
import { request as requestHttps } from 'node:https';
import { text } from 'node:stream/consumers';
import type { TlsOptions } from '@understudy/client';
import {
  BOOTSTRAP_PATH,
  type BootstrapAnswer,
  type BootstrapIntent,
  type BootstrapRequest,
  bootstrapProof,
} from '@understudy/data-dir/internal/cluster-dir';

export type MachineState =
  | Exclude<BootstrapAnswer, { state: 'unproven' | 'starting' }>
  /** A server without this request, such as one of 0.2.0, is ready. */
  | { readonly state: 'ready' }
  | { readonly state: 'unknown'; readonly waitsFor: string };

export interface AskOptions {
  readonly caKey: string;
  readonly tls: TlsOptions;
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
}

/** The returned function never rejects. */
export function machineAsker(
  endpoint: string,
  options: AskOptions,
): (intent: BootstrapIntent) => Promise<MachineState> {
  let challenge = '';
  const ask = async (intent: BootstrapIntent): Promise<MachineState> => {
    const request: BootstrapRequest = { intent, proof: bootstrapProof(options.caKey, challenge, intent) };
    const { status, body } = await send(new URL(BOOTSTRAP_PATH, endpoint), options, JSON.stringify(request));
    if (status !== 200) return askOtherServer(endpoint, options);
    const answer: BootstrapAnswer = JSON.parse(body);
    if (answer.state === 'starting') return { state: 'unknown', waitsFor: answer.waitsFor };
    if (answer.state !== 'unproven') return answer;
    if (answer.challenge === challenge) return { state: 'unknown', waitsFor: 'its folder has another ca.key' };
    challenge = answer.challenge;
    return ask(intent);
  };
  return (intent) =>
    ask(intent).catch((error: NodeJS.ErrnoException) => ({ state: 'unknown', waitsFor: causeOf(error) }));
}

/** Only its certificate shows that such a server belongs to the folder. */
async function askOtherServer(endpoint: string, options: AskOptions): Promise<MachineState> {
  const url = new URL('/readyz', endpoint);
  if (url.protocol === 'https:' && (await send(url, options)).status === 200) return { state: 'ready' };
  return { state: 'unknown', waitsFor: 'it runs an earlier release, or without the folder, and is not ready' };
}

async function send(url: URL, { tls, timeoutMs, signal }: AskOptions, body?: string) {
  const options = { ...tls, method: body === undefined ? 'GET' : 'POST', agent: false, timeout: timeoutMs, signal };
  const request = (url.protocol === 'http:' ? requestHttp : requestHttps)(url, options);
  // A failure after the response has begun ends its body too.
  request.on('error', () => undefined);
  request.on('timeout', () => request.destroy(new Error(`no answer within ${timeoutMs} ms`))).end(body);
  const [response] = (await once(request, 'response')) as [IncomingMessage];
  return { status: response.statusCode, body: await text(response) };
}

function causeOf({ code = '', message }: NodeJS.ErrnoException): string {
  if (code === 'ECONNREFUSED') return 'no server runs there';
  return /^UNABLE_TO_(GET_ISSUER|VERIFY_LEAF)|SELF_SIGNED/.test(code)
    ? "it runs from another cluster's folder"
    : message || code;
}
