/** Refuses a start beside a running member of 0.1.0. A server names its release on its client port. */

import { findFirstRelease } from '@understudy/cluster/internal/bootstrap';
import {
  type Dial,
  explainFirstRelease,
  fetchAnswer,
  hostOf,
  type MemberAnswer,
  whyUnexpected,
} from '@understudy/cluster/internal/peers';
import { ConfigError } from '@understudy/data-dir';
import { FORWARDED_HEADER } from '@understudy/rpc-server';
import { IDENTITY_HEADER, IDENTITY_PATH } from '@understudy/rpc-server/internal';
import type { Disk } from '@understudy/store';
import type { Config } from '../config/config.js';
import { decodeIdentity } from '../forwarding/member-identity.js';
import { identityOptions } from '../member/identity-options.js';

/** The header `server` in the answer to GET /version. */
const FIRST_RELEASE = 'understudy/0.1.0';
const ASK_TIMEOUT_MS = 2000;

/** Throws ConfigError. It writes nothing. */
export async function refuseFirstRelease(
  config: Config,
  dials: Record<'peer' | 'client', Dial>,
  disk: Disk,
): Promise<void> {
  const runsFirstRelease = (member: MemberAnswer) => askRelease(member, dials.client);
  const url = await findFirstRelease({ disk, dials, runsFirstRelease }, identityOptions(config));
  if (url !== undefined) throw new ConfigError(explainFirstRelease(url));
}

async function askRelease({ url: peerUrl, machine, report }: MemberAnswer, dial: Dial): Promise<boolean> {
  // Only the first builds do not name themselves on the peer port.
  if (machine === undefined) return true;
  const ask = async (url: string): Promise<boolean> => {
    const options = { dial, timeoutMs: ASK_TIMEOUT_MS, headers: { [FORWARDED_HEADER]: '1' } };
    const { headers } = await fetchAnswer(`${url}${IDENTITY_PATH}`, options);
    const identity = decodeIdentity(String(headers[IDENTITY_HEADER]));
    // A client URL may lead to another machine, as one on loopback does. Early builds show no identity.
    const isMember = identity === null ? hostOf(url) === hostOf(peerUrl) : whyUnexpected(report, identity) === null;
    return isMember && headers['server'] === FIRST_RELEASE;
  };
  const clientUrls = report.members.find(({ id }) => id === machine.memberId)?.clientUrls ?? [];
  return Promise.any(clientUrls.map(async (url) => (await ask(url)) || Promise.reject())).catch(() => false);
}
