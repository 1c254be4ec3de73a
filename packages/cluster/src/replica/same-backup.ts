/**
 * A cluster is bootstrapped only if its machines agree on `restoreFrom`, so it never starts empty because one lacks the
 * option. A waiting machine with a backup announces the digest of its list with the second half replaced by the checksum.
 * So a machine can tell another backup from another list.
 */

import { type Decision, type ProbeResult, waitFor } from '../bootstrap/decision.js';
import { listDigest } from '../bootstrap/new-cluster.js';
import type { Answer } from '../peers/discovery.js';
import { readChecksum } from '../state/backup-file.js';
import type { ReplicaConfig } from './options.js';
import { restoreError } from './restore.js';

const HALF_VIEW = 8;
const NO_CHECKSUM = '0'.repeat(HALF_VIEW);

/** `decide` has the rules of a bootstrap without backups. The file is read only if they find no cluster. */
export async function decideWithBackup(
  { restoreFrom: file, url }: ReplicaConfig,
  initialUrls: readonly string[],
  answers: ProbeResult,
  decide: (answers: ProbeResult) => Decision,
): Promise<Decision> {
  const { machines } = answers;
  const list = listDigest(initialUrls);
  const prefix = list.slice(0, HALF_VIEW);
  const hasSameList = (answer: Answer): boolean => viewIn(answer).startsWith(prefix);
  const decision = decide({
    ...answers,
    machines: machines.map((one) => (hasSameList(one) ? { ...one, view: list } : one)),
  });
  const clusterExists = answers.reports.length > 0 || machines.some(({ kind }) => kind === 'remembers');
  const isInitial = initialUrls.includes(url);
  if (clusterExists || decision.kind === 'refuse' || (file === null && !isInitial)) return decision;

  let view = list;
  if (file !== null) {
    try {
      view = prefix + (await readChecksum(file)).slice(0, HALF_VIEW);
    } catch (cause) {
      return withoutBackup(file, cause, machines, prefix + NO_CHECKSUM);
    }
  }
  const differing = machines.filter((one) => hasSameList(one) && viewIn(one) !== view);
  if (differing.length > 0) {
    const describe = (one: string): string => (one === list ? 'none' : describeChecksum(one.slice(HALF_VIEW)));
    const theirs = differing.map((one) => `${one.url} has ${describe(viewIn(one))}`).join(', ');
    return {
      ...waitFor(`the initial members need the same restoreFrom: this machine has ${describe(view)}, but ${theirs}`),
      view,
    };
  }
  // As a standby, it would not announce its backup.
  if (!isInitial) return { ...waitFor(`${initialUrls.join(', ')} must restore the backup first`), view };
  return decision.kind === 'wait' ? { ...decision, view } : decision;
}

/** A file may have been deleted long after its restore. That is no error while a machine may still know the cluster. */
function withoutBackup(file: string, cause: unknown, machines: readonly Answer[], view: string): Decision {
  const error = restoreError(file, cause);
  const unanswered = machines.flatMap(({ kind, url }) => (kind === 'none' ? [] : url));
  if ((cause as NodeJS.ErrnoException).code !== 'ENOENT' || unanswered.length === 0) return { kind: 'refuse', error };
  return { ...waitFor(`${error.message}. It is not needed if there is a cluster at ${unanswered.join(', ')}`), view };
}

function viewIn(answer: Answer): string {
  return (answer.kind === 'none' && answer.view) || '';
}

function describeChecksum(checksum: string): string {
  return checksum === NO_CHECKSUM ? 'a missing file' : `the backup ${checksum}`;
}
