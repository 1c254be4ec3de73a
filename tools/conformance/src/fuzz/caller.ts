/** One server, used by a gRPC client: calls one after the other, and one stream of watches. */
import { Client, type ClientDuplexStream, credentials, type ServiceError, status } from '@grpc/grpc-js';
import { findMethodByPath, type JsonObject, type MethodDescriptor, toJson } from '@understudy/protocol';
import { waitUntil } from '@understudy/testbed';
import { encodeExactly } from './exact-encoding.js';
import type { Json } from './operations.js';

export type Answer =
  | { readonly ok: true; readonly response: JsonObject }
  | { readonly ok: false; readonly code: string; readonly text: string };

const DEADLINE_MS = 60_000;
const WATCH_PATH = '/etcdserverpb.Watch/Watch';

export class Caller {
  readonly #client: Client;
  readonly #watches: ClientDuplexStream<Json, object>;
  readonly #told: JsonObject[] = [];
  #broken: Error | null = null;

  /** @param address host and port of the server's client port. */
  constructor(address: string) {
    this.#client = new Client(address, credentials.createInsecure());
    const { input, output } = methodOf(WATCH_PATH);
    this.#watches = this.#client.makeBidiStreamRequest(
      WATCH_PATH,
      (request: Json) => encodeExactly(input, request),
      (bytes) => output.decode(bytes),
    );
    this.#watches.on('data', (message: object) => this.#told.push(toJson(output, message)));
    this.#watches.on('error', (error) => {
      this.#broken = error;
    });
  }

  /** Sends one request. The answers of a stream are joined: the last one, with the keys of all. */
  call(path: string, request: Json): Promise<Answer> {
    const { input, output } = methodOf(path);
    const stream = this.#client.makeBidiStreamRequest(
      path,
      (message: Json) => encodeExactly(input, message),
      (bytes) => toJson(output, output.decode(bytes)),
      { deadline: Date.now() + DEADLINE_MS },
    );
    stream.end(request);
    return stream.toArray().then(
      (responses: JsonObject[]) => ({ ok: true, response: joined(responses) }),
      (error: ServiceError) => {
        // A missing answer cannot be compared.
        if (error.code === status.UNAVAILABLE || error.code === status.DEADLINE_EXCEEDED) throw error;
        return { ok: false, code: status[error.code] as string, text: error.details };
      },
    );
  }

  /** Sends the request and waits for the confirmation, the refusal or the cancellation. */
  async watch(request: Json): Promise<JsonObject> {
    const from = this.#told.length;
    this.#watches.write(request);
    return waitUntil('an answer of the watch', () => {
      if (this.#broken !== null) throw this.#broken;
      return (
        this.#told.slice(from).find((message) => message['created'] === true || message['canceled'] === true) ?? null
      );
    });
  }

  /** Everything that the watches have received so far. */
  get told(): readonly JsonObject[] {
    return this.#told;
  }

  close(): void {
    this.#watches.on('error', () => undefined);
    this.#watches.cancel();
    this.#client.close();
  }
}

function joined(responses: readonly JsonObject[]): JsonObject {
  const parts = responses.map((response) => (response['range_response'] ?? response) as JsonObject);
  const kvs = parts.flatMap((part) => (part['kvs'] ?? []) as JsonObject[]);
  return { ...parts.at(-1), ...(kvs.length > 0 && { kvs }) };
}

function methodOf(path: string): MethodDescriptor {
  const method = findMethodByPath(path);
  if (method === undefined) throw new Error(`no method ${path}`);
  return method;
}
