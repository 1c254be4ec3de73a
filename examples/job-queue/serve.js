import { createServer } from "node:http";
import { text } from "node:stream/consumers";
const STATUS_BY_CODE = { "invalid-argument": 400, "unknown-member": 404, refused: 409, "too-large": 413, standby: 421 };
export function serve(port, routes) {
  createServer(async (request, response) => {
    const [status, body = {}] = await answer(routes[`${request.method} ${request.url}`], request);
    response.writeHead(status, { "content-type": "application/json" }).end(`${JSON.stringify(body, null, 2)}
`);
  }).listen(port, "127.0.0.1");
}
async function answer(route, request) {
  if (route === void 0) return [404, { error: "there is no such route" }];
  try {
    const result = await route(JSON.parse(await text(request) || "{}") ?? {});
    return [Object(result).error ? 400 : 200, result];
  } catch (error) {
    const { name, message, code, outcome } = error;
    return [name === "SyntaxError" ? 400 : STATUS_BY_CODE[code] ?? 503, { error: message, code, outcome }];
  }
}
