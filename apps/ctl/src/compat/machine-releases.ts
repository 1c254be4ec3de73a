// Fills in the releases that a status lacks, since its leader or its way to ctl has a server of 0.1.0. An upgrade needs
// them just then. Every release names itself in the header `server` of its answer to /version.

import { get as httpGet, type IncomingMessage } from 'node:http';
import { get as httpsGet } from 'node:https';
import type { ClusterState } from '@understudy/protocol';
import { memberEndpoints } from '../client-endpoints.js';
import { type GlobalFlags, proofFor } from '../global-flags.js';

const TIMEOUT_MS = 1000;
const MAX_ASKED_STANDBYS = 32;

interface Machine {
  readonly clientUrls: readonly string[];
  readonly release?: string | undefined;
}

/** Never rejects. The release of a machine that does not answer stays unknown. */
export async function withReleases(flags: GlobalFlags, state: ClusterState): Promise<ClusterState> {
  if (state.status === undefined) return state;
  const complete = async <One extends Machine>(machine: One, isAsked: boolean): Promise<One> => {
    const [url] = memberEndpoints([machine], flags.endpoints);
    if (machine.release !== undefined || !isAsked || url === undefined) return machine;
    return { ...machine, release: await releaseAt(url, flags).catch(() => undefined) };
  };
  const [members, standbys] = await Promise.all([
    Promise.all(state.status.members.map((member) => complete(member, member.answers))),
    Promise.all(state.standbys.map((standby, at) => complete(standby, standby.connected && at < MAX_ASKED_STANDBYS))),
  ]);
  return { ...state, status: { ...state.status, members }, standbys };
}

async function releaseAt(url: string, flags: GlobalFlags): Promise<string | undefined> {
  const get = url.startsWith('https:') ? httpsGet : httpGet;
  const options = { ...proofFor(flags).tls, allowPartialTrustChain: true, agent: false };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(new URL('/version', url), { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) }, resolve).on('error', reject);
  });
  response.destroy();
  return /^understudy\/(\S+)$/.exec(String(response.headers['server']))?.[1];
}
