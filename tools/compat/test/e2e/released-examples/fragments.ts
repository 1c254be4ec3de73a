/** The code blocks of the last release that are not whole programs, each with the code that its page leaves out. */

type Completion = (code: string) => string;

function after(...lines: string[]): Completion {
  return (code) => [...lines, code].join('\n');
}

const CLIENT_CLASS = "import { Client } from '@understudy/client'; declare const endpoints: string[];";
const CLIENT = "declare const client: import('@understudy/client').Client;";
const TEST = "import { test } from 'node:test';";
const REPLICAS = "import { defineState, startReplica } from '@understudy/cluster';";
const COUNTER =
  'const counter = defineState({ initial: { count: 0 }, commands: { add(state, amount) {}, expire(state, nowMs) {} } });';
const JOINED = "import { join } from '@understudy/embedded'; const cluster = await join({ peers: [] });";
const APP = `
  declare function sendInvoices(due: Date, options: { signal: AbortSignal }): Promise<void>;
  declare function relayOutbox(options: { signal: AbortSignal }): Promise<void>;
  declare function showBeta(): void;
  declare const db: { settle(account: number, options: { token: number }): Promise<void> };`;

export const FRAGMENTS: Readonly<Record<string, Completion>> = {
  'README.1.ts': after(APP),
  'README.2.ts': after('declare const directory: string, url: string, peers: string[], secret: string;'),
  'docs/reference/status.1.ts': after(CLIENT_CLASS, 'declare const user: string, password: string;'),
  'packages/client/REFERENCE.1.ts': after(CLIENT, 'declare function render(kvs: unknown): void;'),
  'packages/client/REFERENCE.2.ts': after(CLIENT_CLASS),
  'packages/client/REFERENCE.3.ts': after(CLIENT_CLASS),
  'packages/client/REFERENCE.4.ts': after(CLIENT_CLASS, "import { readFile } from 'node:fs/promises';"),
  'packages/client/REFERENCE.5.ts': after(CLIENT, 'declare function build(options: { signal: AbortSignal }): string;'),
  'packages/client/REFERENCE.6.ts': after(
    CLIENT,
    'declare const report: string, database: { write(row: { report: string; token: number }): Promise<void> };',
  ),
  'packages/cluster/REFERENCE.1.js': after(
    REPLICAS,
    COUNTER,
    "import { setInterval } from 'node:timers/promises';",
    "const replica = await startReplica({ state: counter, directory: '', url: '', peers: [], secret: '' });",
    'const { signal } = new AbortController();',
  ),
  'packages/cluster/REFERENCE.2.js': (code) =>
    `${REPLICAS} defineState({ initial: { players: [], members: [] }, commands: {}, ${code} });`,
  'packages/cluster/REFERENCE.3.js': after(REPLICAS, COUNTER, TEST),
  'packages/cluster/REFERENCE.4.js': (code) =>
    `${REPLICAS} const FEE = 1; defineState({ initial: { balance: 0 }, commands: { ${code} } });`,
  'packages/embedded/README.1.ts': after(APP),
  'packages/embedded/README.2.js': after(JOINED, 'function reloadSettings() {}'),
  'packages/embedded/REFERENCE.1.ts': after(
    JOINED,
    "import * as cron from 'node-cron';",
    'declare function sendInvoices(): void;',
  ),
  'packages/raft-node/REFERENCE.1.ts': after(
    TEST,
    "import type { StateMachine } from '@understudy/raft-node';",
    'declare const Jobs: { open(directory: string): Promise<StateMachine & { list(): string[] }> };',
  ),
  'packages/store/README.2.ts': after(
    TEST,
    "declare const openYourStore: Parameters<(typeof storeCases)[number]['run']>[0];",
  ),
};
