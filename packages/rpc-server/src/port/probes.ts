/**
 * /health, /livez, /readyz, /version and /metrics. Live means that the process works. Ready means that it can serve a
 * write or a linearizable read now, which is tested by a read.
 */
import type { IncomingMessage, ServerResponse } from 'node:http';
import { answer, answerJson, answerText } from '../http/http-answer.js';
import { pathOf } from '../http/http-request.js';
import { answerChecks, type NamedChecks } from './named-checks.js';

/** Parameters of /health, as in etcd. A probe that restarts the member should exclude what a restart cannot fix. */
export interface HealthQuestion {
  /** Alarms to ignore: NOSPACE, CORRUPT. */
  readonly exclude: readonly string[];
  /** If true, a leader is not needed: it is enough that this member can serve its own state. */
  readonly serializable: boolean;
}

/** The answer to /version. */
export interface VersionReport {
  /** Sent in the header `server`, since clients expect only etcd's fields in the body. */
  readonly server: string;
  readonly body: object;
}

export interface ProbeSource {
  readonly version: VersionReport;
  /** False after a fatal error. */
  live(): boolean;
  /** The reason why a write or a linearizable read cannot be served now; null if it can. Never rejects. */
  notReady(question?: HealthQuestion): Promise<string | null>;
  /** Called after each request for /health, with the result. */
  healthAsked?(good: boolean): void;
  /** Called with the outcome of each check of /livez and /readyz. */
  checked?(probe: 'livez' | 'readyz', name: string, good: boolean): void;
  /** What /readyz asks. Without it, that is `notReady`. */
  readonly readyChecks?: NamedChecks;
  /** Checks that answer at /readyz/NAME, and are no part of /readyz. */
  readonly separateChecks?: NamedChecks;
  metrics(): Promise<{ readonly contentType: string; readonly text: string }>;
}

const PATH = /^\/(?:health|version|metrics|livez|livez\/\w+|readyz|readyz\/\w+)$/;

/** Returns false if the request is not for a probe. */
export function answerProbe(source: ProbeSource, request: IncomingMessage, response: ServerResponse): boolean {
  const path = pathOf(request);
  if (!PATH.test(path)) return false;
  if (request.method !== 'GET' && request.method !== 'HEAD') {
    response.setHeader('allow', 'GET, HEAD');
    answerText(response, 405, 'Method Not Allowed');
    return true;
  }
  switch (path) {
    case '/health':
      void readiness(source, healthQuestion(request)).then((reason) => {
        source.healthAsked?.(reason === null);
        answerHealth(reason, response);
      });
      return true;
    case '/version':
      response.setHeader('server', source.version.server);
      answerJson(response, 200, source.version.body);
      return true;
    case '/metrics':
      source.metrics().then(
        ({ contentType, text }) => answer(response, 200, contentType, text),
        (error: Error) => answerText(response, 503, error.message),
      );
      return true;
    default:
      return path.startsWith('/livez')
        ? answerChecks('/livez', liveChecks(source), request, response, (...of) => source.checked?.('livez', ...of))
        : answerChecks('/readyz', readyChecks(source, path), request, response, (...of) =>
            source.checked?.('readyz', ...of),
          );
  }
}

function liveChecks(source: ProbeSource): NamedChecks {
  return { serializable_read: async () => (source.live() ? null : 'failed') };
}

function readyChecks(source: ProbeSource, path: string): NamedChecks {
  if (!source.live() || source.readyChecks === undefined) return { ready: () => readiness(source) };
  return path === '/readyz' ? source.readyChecks : { ...source.separateChecks, ...source.readyChecks };
}

async function readiness(source: ProbeSource, question?: HealthQuestion): Promise<string | null> {
  return source.live() ? source.notReady(question) : 'failed';
}

function healthQuestion({ url = '' }: IncomingMessage): HealthQuestion {
  const query = new URLSearchParams(url.split('?', 2)[1]);
  return { exclude: query.getAll('exclude'), serializable: query.get('serializable') === 'true' };
}

/** The same body as in etcd: `health` is a string, and the only field if it is good, since scripts compare it. */
function answerHealth(reason: string | null, response: ServerResponse): void {
  if (reason === null) answerJson(response, 200, { health: 'true' });
  else answerJson(response, 503, { health: 'false', reason });
}
