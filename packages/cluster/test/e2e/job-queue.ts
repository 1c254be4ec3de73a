/** The example's folder, and a client of its routes. */
import { fileURLToPath } from 'node:url';

export const EXAMPLE = fileURLToPath(new URL('../../../../examples/job-queue', import.meta.url));

export interface Job {
  readonly id: string;
  readonly task: string;
  readonly attempts: number;
  readonly done: 0 | 1;
}

/** Rejects with the status and the fields of the answer, unless the status is 200. */
export async function call<Answer>(port: number, route: string, body?: object): Promise<Answer> {
  const [method = '', path] = route.split(' ');
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    method,
    body: body ? JSON.stringify(body) : null,
    signal: AbortSignal.timeout(40_000),
  });
  const answer = await response.json();
  if (response.ok) return answer as Answer;
  throw Object.assign(new Error(`${route}: ${JSON.stringify(answer)}`), answer, { status: response.status });
}
