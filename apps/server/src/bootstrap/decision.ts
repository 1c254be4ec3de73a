/** What the server adds to the inputs and the outcomes of the bootstrap decision. */

import type { Decision, ProbeResult } from '@understudy/cluster/internal/bootstrap';
import { ConfigError } from '@understudy/data-dir';
import type { Config } from '../config/config.js';
import type { RecordReading } from '../kubernetes/cluster-record.js';
import type { Reading } from '../kubernetes/stateful-set.js';

export interface Answers extends ProbeResult {
  /** What a machine with a cluster folder agrees to, unless it has an `objection`. */
  readonly consent?: 'start-empty' | 'restore';
  /** What Kubernetes' API says about the StatefulSet. Only pod 0 asks, and only if no pod knows a cluster. */
  readonly scale?: Reading;
  /** What it says about the cluster record. Each empty pod asks. */
  readonly record?: RecordReading;
  /** How many probes were made so far, including this one, and how many of them reached a member. Default: 1 each. */
  readonly attempts?: { readonly total: number; readonly answered: number };
}

export interface DecisionOptions extends Config {
  /** 16 random hexadecimal digits. If this machine bootstraps a cluster with random ids, they derive from it. */
  readonly nonce: string;
}

export function refuseFlag(flag: string, detail: string, finding?: string): Decision {
  return { kind: 'refuse', error: ConfigError.forFlag(flag, detail, { finding }) };
}

export function refuse(message: string): Decision {
  return { kind: 'refuse', error: new ConfigError(message) };
}
