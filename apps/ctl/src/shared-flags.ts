// The leader's flags that a new machine should have too.

import { type Client, ClientError } from '@understudy/client';
import { LadderService, type SharedFlags } from '@understudy/protocol';
import type { Newcomer } from './output/join-environment.js';

const NONE: SharedFlags = { items: [], withheld: [] };

/** Empty if the server has only etcd's methods. */
export async function sharedFlagsOf(client: Client): Promise<SharedFlags> {
  try {
    return (await client.call(LadderService.methods.policyGet, {})).sharedFlags ?? NONE;
  } catch (error) {
    if (error instanceof ClientError && error.code === 'UNIMPLEMENTED') return NONE;
    throw error;
  }
}

export function withheldNotes({ name, clusterDir }: Newcomer, { withheld }: SharedFlags): string[] {
  if (withheld.length === 0 || clusterDir !== undefined) return [];
  const flags = withheld.map((flag) => `--${flag}`).join(', ');
  return [`the environment omits flags that involve secrets or files, so give ${name} the leader's ${flags}`];
}
