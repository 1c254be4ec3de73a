/** Stored cases: shrunk runs that once broke an invariant. They are files, and run before anything else. */

import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Plan } from '../run.js';
import type { RunKind } from './kinds.js';
import type { Shrunk } from './shrink.js';
import type { AnyPlan } from './simulator.js';

export interface Case<P extends AnyPlan = Plan> {
  readonly name: string;
  /** The broken invariant, and its message. */
  readonly invariant: string;
  readonly text: string;
  readonly plan: P;
}

const CLUSTER_CASES = fileURLToPath(new URL('../../cases/', import.meta.url));

export function caseFolder(kind: RunKind): string {
  return kind === 'clusters' ? CLUSTER_CASES : join(CLUSTER_CASES, kind);
}

export function loadCases<P extends AnyPlan = Plan>(folder = CLUSTER_CASES): Case<P>[] {
  mkdirSync(folder, { recursive: true });
  const names = readdirSync(folder).filter((name) => name.endsWith('.json'));
  return names.sort().map((name) => JSON.parse(readFileSync(join(folder, name), 'utf8')) as Case<P>);
}

/** Returns the file's path. */
export function storeCase<P extends AnyPlan>({ plan, result }: Shrunk<P>, folder = CLUSTER_CASES): string {
  const { violation } = result;
  if (violation === null) throw new Error(`seed ${plan.setup.seed} broke nothing: there is no case to store`);
  const name = `${violation.invariant}-${plan.setup.seed}`;
  // Without a stack: it has paths of the machine that this ran on.
  const text = violation.message.split('\n', 1)[0] as string;
  const kept: Case<P> = { name, invariant: violation.invariant, text, plan };
  mkdirSync(folder, { recursive: true });
  const path = join(folder, `${name}.json`);
  writeFileSync(path, `${JSON.stringify(kept, null, 2)}\n`);
  return path;
}
