/** A machine with `--cluster-dir` issues its own certificate at each start, and keeps it only in memory. */
import { hostOf } from '@understudy/cluster/internal/peers';
import type { TlsFiles } from '@understudy/rpc-server';
import { certificateMaker } from '@understudy/rpc-server/internal';
import type { Config } from '../config/config.js';

/** Returns `files` as they are, unless they name the folder's CA. */
export async function withIssuer(files: TlsFiles, config: Config): Promise<TlsFiles> {
  const { clusterDir } = config;
  if (files.keyFile !== clusterDir?.caKeyFile) return files;
  const make = await certificateMaker();
  const urls = [
    config.advertisePeerUrls,
    config.advertiseClientUrls,
    config.listenClientUrls,
    config.listenClientHttpUrls,
  ];
  const hosts = [...urls.flat().flatMap((url) => hostOf(url) || []), ...clusterDir.hosts];
  // The certificate has no common name, so it is never a login.
  return {
    ...files,
    issue: (issuer) => make({ issuer, hosts, usages: ['server', 'client'], lifetimeMs: clusterDir.lifetimeMs }),
  };
}
