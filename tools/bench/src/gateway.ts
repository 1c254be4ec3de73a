/** Calls of the JSON gateway, which both servers have. */

/** Resolves with the length of the answer, which is read and dropped. Rejects if it is an error. */
export async function post(url: string, method: string, request: object): Promise<number> {
  const response = await fetch(`${url}/v3/${method}`, { method: 'POST', body: JSON.stringify(request) });
  if (!response.ok) throw new Error(`${method} at ${url}: ${await response.text()}`);
  let bytes = 0;
  for await (const chunk of response.body ?? []) bytes += chunk.length;
  return bytes;
}
