/** A collector of traces on loopback. It reads OTLP by the numbers of its fields, without the library that wrote it. */
import { once } from 'node:events';
import { createServer, type Http2Session } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';

const PATH = '/opentelemetry.proto.collector.trace.v1.TraceService/Export';

export interface ReceivedSpan {
  readonly name: string;
  readonly traceId: string;
  readonly parentId: string;
  readonly traceState: string;
  /** 2 for a server. */
  readonly kind: number;
  readonly isError: boolean;
  /** With those of its resource. */
  readonly attributes: Readonly<Record<string, string | number>>;
}

export class OtlpReceiver {
  readonly spans: ReceivedSpan[] = [];
  /** `refusing` answers UNAVAILABLE; `silent` never answers. */
  mood: 'working' | 'refusing' | 'silent' = 'working';
  readonly #sessions = new Set<Http2Session>();
  readonly #server = createServer((request, response) => {
    request.on('error', () => undefined);
    if (this.mood === 'silent') return;
    void buffer(request).then((body) => {
      const isTaken = this.mood === 'working' && request.url === PATH && body.readUInt32BE(1) === body.length - 5;
      if (isTaken) this.spans.push(...spansIn(new Message(body.subarray(5))));
      response.setHeader('content-type', 'application/grpc');
      response.addTrailers({ 'grpc-status': isTaken ? '0' : '14', 'grpc-message': isTaken ? '' : 'queue full' });
      response.end(Buffer.alloc(5));
    });
  }).on('session', (session) => this.#sessions.add(session));

  /** Resolves with HOST:PORT. */
  async listen(): Promise<string> {
    await once(this.#server.listen(0, '127.0.0.1'), 'listening');
    return `127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
  }

  close(): void {
    this.#server.close();
    for (const session of this.#sessions) session.destroy();
  }
}

function spansIn(request: Message): ReceivedSpan[] {
  return request.messages(1).flatMap((ofResource) => {
    const resource = ofResource.messages(1).flatMap((one) => one.messages(1));
    const spans = ofResource.messages(2).flatMap((ofScope) => ofScope.messages(2));
    return spans.map((span) => ({
      name: span.text(5),
      traceId: span.text(1, 'hex'),
      parentId: span.text(4, 'hex'),
      traceState: span.text(3),
      kind: span.number(6),
      isError: span.messages(15)[0]?.number(3) === 2,
      attributes: Object.fromEntries(
        [...resource, ...span.messages(9)].flatMap((pair) =>
          pair.messages(2).map((value) => [pair.text(1), value.text(1) || value.number(3)]),
        ),
      ),
    }));
  });
}

/** Protobuf, as far as spans need it. */
class Message {
  readonly #fields: { readonly field: number; readonly value: number | Buffer }[] = [];

  constructor(bytes: Buffer) {
    let at = 0;
    const varint = (): number => {
      const byte = bytes.readUInt8(at++);
      return byte < 0x80 ? byte : byte - 0x80 + 0x80 * varint();
    };
    while (at < bytes.length) {
      const tag = varint();
      const length = { 0: 0, 1: 8, 5: 4 }[tag & 7] ?? varint();
      this.#fields.push({ field: tag >> 3, value: (tag & 7) === 0 ? varint() : bytes.subarray(at, at + length) });
      at += length;
    }
  }

  messages(field: number): Message[] {
    return this.#values(field).map((value) => new Message(value as Buffer));
  }

  text(field: number, encoding: BufferEncoding = 'utf8'): string {
    return (this.#values(field)[0] as Buffer | undefined)?.toString(encoding) ?? '';
  }

  number(field: number): number {
    return (this.#values(field)[0] as number | undefined) ?? 0;
  }

  #values(wanted: number): (number | Buffer)[] {
    return this.#fields.filter(({ field }) => field === wanted).map(({ value }) => value);
  }
}
