/**
 * Whether an empty machine of a cluster folder agrees to a bootstrap. It cannot know that it is new, so an empty cluster
 * needs a person's request. Any sign of an earlier cluster refuses that request. Pure.
 */
import type { Caller } from './list-calls.js';

/** What a look at the backups has shown. */
export type BackupFinding =
  | { readonly kind: 'none' }
  | { readonly kind: 'found'; readonly url: string }
  | { readonly kind: 'unreadable'; readonly cause: string };

export interface FirstStartFacts {
  /** Null unless `ctl bootstrap` runs now, or a flag asks for a cluster. */
  readonly request: 'new' | 'start-over' | null;
  /** It has listened for calls for some seconds since the request. */
  readonly hasListened: boolean;
  /** A machine of a cluster that has ever called this data directory. */
  readonly caller: Caller | null;
  /** Null until the first look has ended. */
  readonly backups: BackupFinding | null;
  readonly restore: 'never' | 'always' | 'if-any';
  /** The folder's configuration file. */
  readonly file: string;
}

export type Consent =
  | { readonly kind: 'start-empty' | 'restore' | 'unasked' | 'checking' }
  /** `text` names the sign, and the way back to the data. */
  | { readonly kind: 'sign'; readonly text: string };

export function consentTo({ request, hasListened, caller, backups, restore, file }: FirstStartFacts): Consent {
  if (request === 'start-over') return { kind: 'start-empty' };
  // A standby has no data, so it is no reason to do without the backups.
  const mayRestore = restore !== 'never' && caller?.isStandby !== false;
  if (mayRestore && backups === null) return { kind: 'checking' };
  if (mayRestore && backups?.kind === 'found') return { kind: hasListened ? 'restore' : 'checking' };
  if (caller !== null) return sign(describeCall(caller, file));
  if (backups?.kind === 'unreadable' && (request !== null || mayRestore)) {
    return sign(`the backups may have a cluster, but cannot be read: ${backups.cause}`);
  }
  if (restore === 'always') return sign('backup-restore is "always", but there is no backup. Check its URL');
  if (request === null) return { kind: 'unasked' };
  if (backups?.kind === 'found') {
    return sign(
      `${backups.url} has backups of a cluster. To get its data back, run "ctl backup restore" on one machine`,
    );
  }
  return { kind: backups !== null && hasListened ? 'start-empty' : 'checking' };
}

function sign(text: string): Consent {
  return { kind: 'sign', text };
}

function describeCall({ name, peerUrl, clusterId, isStandby }: Caller, file: string): string {
  if (isStandby) {
    return `the standby ${name} at ${peerUrl} remembers cluster ${clusterId}. To get its data back, start the machines that have it, or run "ctl backup restore" on one machine`;
  }
  return `${name} at ${peerUrl} has called as a member of cluster ${clusterId}. To join that cluster, correct "machines" in ${file}; "ctl status" on ${name} prints the line, and no restart is needed. If it has lost its quorum, run "ctl recover" there`;
}
