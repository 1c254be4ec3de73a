/**
 * What `ctl bootstrap` and a machine of a cluster folder say to each other, as JSON on the client port. An empty machine
 * has no users, so the caller proves that it has the key of the folder's CA.
 */
import { createHmac, createPrivateKey } from 'node:crypto';

export const BOOTSTRAP_PATH = '/bootstrap';

/** `look` changes nothing. `new` asks for the first start, and `start-over` asks for it despite signs of a cluster. */
export const BOOTSTRAP_INTENTS = ['look', 'new', 'start-over'] as const;
export type BootstrapIntent = (typeof BOOTSTRAP_INTENTS)[number];

export interface BootstrapRequest {
  readonly intent: BootstrapIntent;
  readonly proof: string;
}

export type BootstrapAnswer =
  /** The proof is wrong, or was made for another challenge. Each process has its own. */
  | { readonly state: 'unproven'; readonly challenge: string }
  /** It has not read its data directory yet, or is changing its role. */
  | { readonly state: 'starting'; readonly waitsFor: string }
  /** It knows no cluster. `sign` says why the folder seems to have had one, and how to get its data back. */
  | { readonly state: 'empty'; readonly waitsFor: string; readonly sign: string | null }
  /** It is a member or a standby. `waitsFor` is null if it serves clients. */
  | { readonly state: 'in-cluster'; readonly clusterId: string; readonly waitsFor: string | null };

/** `caKey` is in PEM. */
export function bootstrapProof(caKey: string, challenge: string, intent: BootstrapIntent): string {
  const secret = createPrivateKey(caKey).export({ format: 'der', type: 'pkcs8' });
  return createHmac('sha256', secret).update(`understudy bootstrap ${intent} ${challenge}`).digest('hex');
}
