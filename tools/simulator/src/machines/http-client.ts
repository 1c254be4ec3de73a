/** A client on a host of its own. It uses the JSON gateway and the probes over the simulated network, and follows redirects. */
import { type IncomingMessage, request } from 'node:http';
import { fromJson, type MethodDescriptor, stringifyJson } from '@understudy/protocol';
import type { Client } from './client.js';
import type { Fleet } from './fleet.js';
import type { Machine } from './machine.js';
import type { ConnectOptions } from './net/net.js';
import { VirtualProcess } from './virtual-process.js';

export const METRICS_PORT = 2381;

const TIMEOUT_MS = 3_000;
const MAX_REDIRECTS = 3;

interface Answer {
  /** 0 if there is no answer. */
  readonly status: number;
  /** The body; of a stream, its first message. */
  readonly text: string;
}

export class HttpClient implements Client {
  private readonly process = new VirtualProcess('client');

  constructor(private readonly fleet: Fleet) {}

  /** Resolves with null if the call fails. */
  async call<Input extends object, Output extends object>(
    machine: Machine,
    method: MethodDescriptor<Input, Output>,
    fields: Partial<Input> = {},
  ): Promise<Output | null> {
    const body = stringifyJson(method.input, method.input.create(fields));
    const isStream = method.kind !== 'unary';
    const url = `${machine.config.advertiseClientUrls[0]}${method.http[0]?.path}`;
    const { status, text } = await this.fetch(url, body, isStream);
    if (status !== 200) return null;
    const json = isStream ? JSON.parse(text).result : JSON.parse(text);
    return json === undefined ? null : fromJson(method.output, json);
  }

  readyz(machine: Machine): Promise<Answer> {
    return this.fetch(`http://${machine.hostName}:${METRICS_PORT}/readyz`, undefined, false);
  }

  private async fetch(url: string, body: string | undefined, isStream: boolean): Promise<Answer> {
    const signal = this.process.inspect(() => AbortSignal.timeout(TIMEOUT_MS));
    try {
      let response = await this.send(url, body, signal);
      for (let left = MAX_REDIRECTS; left > 0 && response.headers.location !== undefined; left--) {
        response.resume();
        response = await this.send(response.headers.location, body, signal);
      }
      let text = '';
      for await (const chunk of response) {
        text += chunk;
        if (isStream && text.includes('\n')) break;
      }
      return { status: response.statusCode ?? 0, text: isStream ? (text.split('\n')[0] as string) : text };
    } catch (error) {
      return { status: 0, text: (error as Error).message };
    }
  }

  private send(url: string, body: string | undefined, signal: AbortSignal): Promise<IncomingMessage> {
    const createConnection = (options: object) => this.fleet.net.connect(this.process, options as ConnectOptions);
    return new Promise((resolve, reject) => {
      const method = body === undefined ? 'GET' : 'POST';
      request(url, { method, signal, createConnection }, resolve).on('error', reject).end(body);
    });
  }
}
