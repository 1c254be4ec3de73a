/** What a pod says about its cluster on its peer port, which needs no password. */
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { type Agent, get } from 'node:https';
import { json } from 'node:stream/consumers';
import type { Sandbox } from './node/sandbox.js';

const TIMEOUT_MS = 5000;

export interface PeerReport {
  /** Undefined if the pod has no cluster. */
  readonly clusterId: string | undefined;
  /** Empty unless the pod is a member. */
  readonly members: readonly { readonly peerUrls: readonly string[]; readonly isLearner: boolean }[];
}

/** Asks with the pod's own certificate. `servername` is the pod's full name. */
export async function askPeerPort(sandbox: Sandbox, servername: string, agent: Agent | false): Promise<PeerReport> {
  const folder = sandbox.volumes.folders.get('tls-secret');
  const [ca, cert, key] = ['ca.crt', 'tls.crt', 'tls.key'].map((file) => readFileSync(`${folder}/${file}`));
  const options = { ca, cert, key, servername, agent, signal: AbortSignal.timeout(TIMEOUT_MS) };
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    get(`https://${sandbox.address}:2380/members`, options, resolve).on('error', reject);
  });
  if (response.statusCode === 200) return (await json(response)) as PeerReport;
  const remembered = response.resume().headers['understudy-cluster']?.toString();
  return { clusterId: remembered === 'none' ? undefined : remembered, members: [] };
}
