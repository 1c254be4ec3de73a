/**
 * `understudy check`: finds the settings and files with which a start would fail. It must be safe beside a running
 * server, so it binds no port, writes no file, and never opens the data directory.
 */
import { accessSync, constants, existsSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { ConfigError } from '@understudy/data-dir';
import { TlsCertificates, type TlsFiles } from '@understudy/rpc-server';
import { openJwt } from './auth/install.js';
import type { ParsedFlags } from './config/command-line.js';
import { type Config, resolveConfig } from './config/config.js';
import { findListedHost } from './config/discovered-hosts.js';
import { optionsOfFlags } from './config/flag-options.js';
import { withIssuer } from './security/issued-certificate.js';
import { createLogger } from './telemetry/logger.js';

/** Rejects with the error that a start would report. */
export async function checkSettings(flags: ParsedFlags): Promise<void> {
  const config = resolveConfig(flags, false, await findListedHost(optionsOfFlags(flags)));
  await checkCertificates(config, config.peerTls, 'peer-');
  await checkCertificates(config, config.clientTls, '');
  openJwt(config);
  for (const output of config.logOutputs) checkLogOutput(output, config.dataDir);
}

async function checkCertificates(config: Config, files: TlsFiles | null, prefix: '' | 'peer-'): Promise<void> {
  // A self-signed certificate is in the data directory.
  if (files === null || files.selfSigned) return;
  const logger = createLogger(config.name, 'fatal', config.logFormat);
  new TlsCertificates(await withIssuer(files, config), prefix, logger).stop();
}

function checkLogOutput(output: string, dataDir: string): void {
  // A supervisor may create the data directory just before the start.
  if (output === 'stdout' || output === 'stderr' || dirname(resolve(output)) === resolve(dataDir)) return;
  try {
    accessSync(existsSync(output) ? output : dirname(output), constants.W_OK);
    if (statSync(output, { throwIfNoEntry: false })?.isDirectory()) throw new Error('is a directory');
  } catch (error) {
    throw ConfigError.forFlag('log-outputs', `${output}: ${(error as Error).message}`);
  }
}
