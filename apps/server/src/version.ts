/**
 * The version of this server, and the etcd API version that it reports to etcd clients.
 */
import manifest from '../package.json' with { type: 'json' };

export const SERVER_VERSION: string = manifest.version;
/** The etcd release whose API, codes and texts this server follows. */
export const ETCD_API_VERSION = '3.7.4';

/** Zeroes the patch number of an API release, as etcd writes the version of a cluster: `3.7.0` for 3.7.4. */
export function minorVersion(release: string): string {
  return `${release.split('.').slice(0, 2).join('.')}.0`;
}

/** The version of the data directory: the release whose servers read what this one writes. */
export const STORAGE_VERSION = minorVersion(ETCD_API_VERSION);

/** What --version prints: a script that looks for etcd's version finds it, on a line of its own. */
export const VERSION_TEXT = `${SERVER_VERSION}\netcd Version: ${ETCD_API_VERSION}`;

export interface VersionReport {
  /** Sent in the header `server`, since some clients accept no other fields in the body than etcd's. */
  readonly server: string;
  readonly body: { readonly etcdserver: string; readonly etcdcluster: string; readonly storage: string };
}

/** The answer to GET /version. */
export function versionReport(clusterVersion: string): VersionReport {
  return {
    server: `understudy/${SERVER_VERSION}`,
    body: { etcdserver: ETCD_API_VERSION, etcdcluster: clusterVersion, storage: STORAGE_VERSION },
  };
}

/** The versions reported by a process that knows no cluster. */
export const VERSION_REPORT = versionReport(STORAGE_VERSION);
