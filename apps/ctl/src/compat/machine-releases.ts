// Fills in the releases that a status lacks, since its leader or its way to ctl has a server of 0.1.0. An upgrade needs
// them just then. They follow from the headers of each machine's answer to /version.

import { get as httpGet, type IncomingHttpHeaders, type IncomingMessage } from 'node:http';
import { get as httpsGet } from 'node:https';
import type { ClusterState } from '@understudy/protocol';
import { FIRST_RELEASE, FORWARDER_RELEASE_HEADER } from '@understudy/protocol/internal';
import { memberEndpoints } from '../client-endpoints.js';
import { type GlobalFlags, proofFor } from '../global-flags.js';

const TIMEOUT_MS = 1000;
const MAX_ASKED_STANDBYS = 32;

interface Machine {
  readonly clientUrls: readonly string[];
  readonly release?: string | undefined;
}

type ReleaseIn = (headers: IncomingHttpHeaders) => string | undefined;

const ofMember: ReleaseIn = ({ server }) => /^understudy\/(\S+)$/.exec(String(server))?.[1];
const ofStandby: ReleaseIn = (headers) => String(headers[FORWARDER_RELEASE_HEADER] ?? FIRST_RELEASE);

/** Never rejects. The release of a machine that does not answer stays unknown. */
export async function withReleases(flags: GlobalFlags, state: ClusterState): Promise<ClusterState> {
  if (state.status === undefined) return state;
  const complete = async <One extends Machine>(machine: One, releaseIn: ReleaseIn): Promise<One> => {
    const [url] = memberEndpoints([machine], flags.endpoints);
    if (machine.release !== undefined || url === undefined) return machine;
    return { ...machine, release: await versionHeaders(url, flags).then(releaseIn, () => undefined) };
  };
  const [members, standbys] = await Promise.all([
    Promise.all(state.status.members.map((member) => (member.answers ? complete(member, ofMember) : member))),
    Promise.all(
      state.standbys.map((standby, at) =>
        standby.connected && at < MAX_ASKED_STANDBYS ? complete(standby, ofStandby) : standby,
      ),
    ),
  ]);
  return { ...state, status: { ...state.status, members }, standbys };
}

async function versionHeaders(url: string, flags: GlobalFlags): Promise<IncomingHttpHeaders> {
  const get = url.startsWith('https:') ? httpsGet : httpGet;
  const options = { ...proofFor(flags).tls, allowPartialTrustChain: true, agent: false };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(new URL('/version', url), { ...options, signal: AbortSignal.timeout(TIMEOUT_MS) }, resolve).on('error', reject);
  });
  response.destroy();
  return response.headers;
}
