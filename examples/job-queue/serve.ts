// Serves functions over HTTP, with JSON in both directions. It has no authentication, so it listens only on loopback.
import { createServer, type IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';

type Route = (body: Record<string, unknown>) => unknown;

const STATUS_BY_CODE = { 'invalid-argument': 400, 'unknown-member': 404, refused: 409, 'too-large': 413, standby: 421 };

/** `routes` has a function for each "METHOD /path". A result with the field `error` is a bad request. */
export function serve(port: number, routes: Record<string, Route>): void {
  createServer(async (request, response) => {
    const [status, body = {}] = await answer(routes[`${request.method} ${request.url}`], request);
    response.writeHead(status, { 'content-type': 'application/json' }).end(`${JSON.stringify(body, null, 2)}\n`);
  }).listen(port, '127.0.0.1');
}

async function answer(route: Route | undefined, request: IncomingMessage): Promise<[number, unknown]> {
  if (route === undefined) return [404, { error: 'there is no such route' }];
  try {
    const result = await route(JSON.parse((await text(request)) || '{}') ?? {});
    return [Object(result).error ? 400 : 200, result];
  } catch (error) {
    const { name, message, code, outcome } = error as Error & { code: keyof typeof STATUS_BY_CODE; outcome?: string };
    return [name === 'SyntaxError' ? 400 : (STATUS_BY_CODE[code] ?? 503), { error: message, code, outcome }];
  }
}
