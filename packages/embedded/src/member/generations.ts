/** Connects the server's generations with the apps: their options, leases and requests, and the event that they get. */
import type { StartOptions } from '@understudy/server';
import type { GenerationEvent } from '../contracts/generation.js';
import { DEFAULT_GONE_AFTER_MS, type MemberOptions } from '../contracts/join-options.js';

type Generations = NonNullable<StartOptions['generations']>;

/** The attached apps, taken together. */
export interface Apps extends Required<Pick<Generations, 'leases' | 'isRequested' | 'mayYield' | 'onRefused'>> {
  readonly onGeneration: (event: GenerationEvent) => void;
}

const CAUSES = {
  'majority-lost': 'most voters were gone, so the copies have started a new generation',
  'clusters-met': 'peers led to two clusters, and this copy has joined the other one',
} as const;

const LOSSES = {
  'recent-changes': 'The last changes of values and keys may be lost, and the last due time of a job may run again',
  everything: 'All values, keys and claims of jobs that its former cluster had may be lost',
} as const;

export function generationsFor({ autoRecover = false, goneAfterMs }: MemberOptions, apps: Apps): Generations {
  return {
    isAutomatic: autoRecover,
    goneAfterMs: goneAfterMs ?? DEFAULT_GONE_AFTER_MS,
    leases: apps.leases,
    isRequested: apps.isRequested,
    mayYield: apps.mayYield,
    onRefused: apps.onRefused,
    onChange: (change) => apps.onGeneration({ ...change, message: `${CAUSES[change.cause]}. ${LOSSES[change.lost]}` }),
  };
}
