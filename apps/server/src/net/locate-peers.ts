/** Asks a client port for the peer URLs of its cluster. A standby redirects the request to a member. */
import { type Dial, fetchAnswer } from '@understudy/cluster/internal/peers';
import { StandbyService } from '@understudy/protocol';

/** It is answered without authentication. */
const LOCATE_PATH = StandbyService.methods.locate.http[0]?.path;
/** For servers that lack the other path. */
const MEMBER_LIST_PATH = '/v3/cluster/member/list';
/** The target of a redirect may have become a standby itself. */
const MAX_REDIRECTS = 3;

/** Empty if `url` is not a client URL. Never rejects. */
export async function locatePeers(url: string, dial: Dial, timeoutMs: number): Promise<string[]> {
  const options = { dial, timeoutMs, body: '{}', redirects: MAX_REDIRECTS };
  const ask = (path = '') => fetchAnswer(`${url}${path}`, options).catch(() => null);
  const answer = await ask(LOCATE_PATH);
  if (answer === null) return [];
  const located = peerUrlsIn(answer.json);
  if (located.length > 0) return located;
  return listIn((await ask(MEMBER_LIST_PATH))?.json, 'members').flatMap(peerUrlsIn);
}

function peerUrlsIn(json: unknown): string[] {
  return listIn(json, 'peerURLs').filter((url): url is string => typeof url === 'string' && URL.canParse(url));
}

function listIn(json: unknown, field: string): unknown[] {
  const list = (json as Record<string, unknown> | null)?.[field];
  return Array.isArray(list) ? list : [];
}
