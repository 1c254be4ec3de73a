/** Which clusters a recovery or a restore has replaced, as the member that it has made says on its peer port. Pure. */
import type { IncomingHttpHeaders } from 'node:http';
import { isId } from './member-id.js';

export interface Origin {
  readonly clusterId: string;
  /** The clusters whose data it continues, the oldest first. */
  readonly formerIds: readonly string[];
}

const HEADER = 'understudy-origin';
/** Headers are limited in size. */
const MAX_FORMER_IDS = 32;

export function originHeaders({ clusterId, formerIds }: Origin): Record<string, string> {
  return { [HEADER]: [clusterId, ...formerIds.slice(-MAX_FORMER_IDS)].join(' ') };
}

/** Null if the headers name none. */
export function originInHeaders(headers: IncomingHttpHeaders): Origin | null {
  const [clusterId = '', ...formerIds] = headers[HEADER]?.toString().split(' ') ?? [];
  return isId(clusterId) ? { clusterId, formerIds } : null;
}
