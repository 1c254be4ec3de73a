// What the answers of a folder's machines mean for `bootstrap`. The machines decide on the bootstrap itself. Pure.
import type { MachineState } from './ask-machine.js';

export interface Finding {
  readonly endpoint: string;
  readonly text: string;
}

export type Progress =
  /** `isComplete`: every machine that was empty serves clients. */
  | { readonly kind: 'running'; readonly isComplete: boolean }
  /** A machine belongs to a cluster that does not serve. */
  | { readonly kind: 'leaderless'; readonly findings: readonly Finding[] }
  /** A machine has a sign of an earlier cluster. */
  | { readonly kind: 'sign'; readonly findings: readonly Finding[] }
  /** Machines that were empty have a cluster, which does not serve yet. */
  | { readonly kind: 'starting'; readonly findings: readonly Finding[] }
  | { readonly kind: 'empty'; readonly findings: readonly Finding[] };

/** The cluster of the machines that `wereEmpty` is only starting, unless another machine has it too. */
export function progressOf(states: ReadonlyMap<string, MachineState>, wereEmpty: ReadonlySet<string>): Progress {
  if ([...states.values()].some(isServing)) {
    return { kind: 'running', isComplete: [...states].every(([at, one]) => isServing(one) || !wereEmpty.has(at)) };
  }
  const find = (textOf: (one: MachineState) => string | null | false): Finding[] =>
    [...states].flatMap(([endpoint, one]) => {
      const text = textOf(one);
      return text ? { endpoint, text } : [];
    });
  const inCluster = find(
    (one) => one.state === 'in-cluster' && `it belongs to cluster ${one.clusterId}; ${one.waitsFor}`,
  );
  if (inCluster.some(({ endpoint }) => !wereEmpty.has(endpoint))) return { kind: 'leaderless', findings: inCluster };
  if (inCluster.length > 0) return { kind: 'starting', findings: inCluster };
  const signs = find((one) => one.state === 'empty' && one.sign);
  if (signs.length > 0) return { kind: 'sign', findings: signs };
  // The machines that answer wait for those that do not.
  const missing = find((one) => one.state === 'unknown' && `waiting for its answer: ${one.waitsFor}`);
  return {
    kind: 'empty',
    findings: missing.length > 0 ? missing : find((one) => one.state === 'empty' && one.waitsFor),
  };
}

function isServing(one: MachineState): boolean {
  return one.state === 'ready' || (one.state === 'in-cluster' && one.waitsFor === null);
}

/** One line for each distinct text, after the machines that it is about. */
export function findingLines(findings: readonly Finding[]): string[] {
  return [...new Set(findings.map(({ text }) => text))].map((text) => {
    const endpoints = findings.filter((one) => one.text === text).map(({ endpoint }) => endpoint);
    return `${endpoints.join(', ')}: ${text}`;
  });
}
