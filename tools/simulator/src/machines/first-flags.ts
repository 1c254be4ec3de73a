/** The flags by which the machines of a fleet find each other, and their addresses. */
import { type Config, parseCommandLine, resolveConfig } from '@understudy/server';

/** By the flag of the first voters. The other machines have `--join` in both ways. */
export const FOUNDINGS = ['bootstrap-expect', 'initial-cluster'] as const;
export type Founding = (typeof FOUNDINGS)[number];

export const DATA_DIR = '/data';

export function peerUrl(number: number): string {
  return `http://m${number}:2380`;
}

export function clientUrl(number: number): string {
  return `http://m${number}:2379`;
}

/** The value of `--initial-cluster`. */
export function initialCluster(voters: number): string {
  return Array.from({ length: voters }, (_, index) => `m${index + 1}=${peerUrl(index + 1)}`).join();
}

/** Of machine `number`, from 1 on. The first `voters` found the cluster. */
export function firstConfig(number: number, voters: number, founding: Founding, flags: readonly string[]): Config {
  const join = `--join=${Array.from({ length: voters }, (_, index) => peerUrl(index + 1)).join()}`;
  const finding = {
    'bootstrap-expect': [`--bootstrap-expect=${voters}`, join],
    'initial-cluster': [number <= voters ? `--initial-cluster=${initialCluster(voters)}` : join],
  };
  return configAt(`m${number}`, `m${number}`, [...finding[founding], ...flags]);
}

/** Parses the command line of a machine with this name and address. */
export function configAt(name: string, host: string, flags: readonly string[]): Config {
  const own = [
    `--name=${name}`,
    `--initial-advertise-peer-urls=http://${host}:2380`,
    `--advertise-client-urls=http://${host}:2379`,
    '--listen-peer-urls=http://0.0.0.0:2380',
    '--listen-client-urls=http://0.0.0.0:2379',
    `--data-dir=${DATA_DIR}`,
    '--ballast-bytes=0',
    '--hash-check-interval=10s',
  ];
  const parsed = parseCommandLine([...own, ...flags], {}, '0');
  if (parsed.kind !== 'run') throw new Error('the flags start nothing');
  return resolveConfig(parsed.flags, false);
}
