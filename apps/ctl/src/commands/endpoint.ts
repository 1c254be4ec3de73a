// endpoint status, health and hashkv: sends the request to every endpoint and prints the answers.
import { type Client, ClientError } from '@understudy/client';
import { MaintenanceService } from '@understudy/protocol';
import type { Command } from 'commander';
import { usesTls } from '../client-endpoints.js';
import { CtlError, describeError, ExitCode } from '../exit-code.js';
import { lineWriter } from '../io.js';
import { integerFlag } from '../number-argument.js';
import type { EndpointHash, EndpointHealth, EndpointStatus } from '../output/printer.js';
import { type CommandScope, type RunContext, withClient } from '../run-context.js';
import { commandGroup } from './command-group.js';

export function addEndpointCommands(program: Command, context: RunContext): void {
  const group = commandGroup(program, 'endpoint', 'ask endpoints one by one');
  addStatus(group, context);
  addHealth(group, context);
  addHash(group, context);
}

function endpointCommand(group: Command, name: string, description: string): Command {
  const command = group.command(name).description(description);
  return command.option('--cluster', 'ask the client urls of every member instead of --endpoints');
}

function addStatus(group: Command, context: RunContext): void {
  const command = endpointCommand(group, 'status', 'print the status of each endpoint');
  command.action(async (flags: { cluster?: boolean }) => {
    await withClient(context, command, async (scope) => {
      const list = await eachEndpoint(context, scope, flags, async (endpoint): Promise<EndpointStatus | undefined> => {
        try {
          return { endpoint, status: await scope.client.maintenance.status(endpoint) };
        } catch (error) {
          return failed(context, `Failed to get the status of endpoint ${endpoint} (${describeError(error)})`);
        }
      });
      scope.printer.endpointStatus(list);
    });
  });
}

function addHealth(group: Command, context: RunContext): void {
  const command = endpointCommand(group, 'health', 'read a key through each endpoint');
  command.action(async (flags: { cluster?: boolean }) => {
    await withClient(context, command, async (scope) => {
      const list = await eachEndpoint(context, scope, flags, (endpoint) => checkHealth(scope.client, endpoint));
      scope.printer.endpointHealth(list);
      if (list.some(({ healthy }) => !healthy)) throw new CtlError(ExitCode.error, 'unhealthy cluster');
    });
  });
}

async function checkHealth(client: Client, endpoint: string): Promise<EndpointHealth> {
  const startMs = performance.now();
  let error = '';
  try {
    const { healthy, reason } = await client.maintenance.health(endpoint);
    if (!healthy) error = reason;
  } catch (cause) {
    error = describeError(cause);
  }
  return { endpoint, healthy: error === '', tookMs: performance.now() - startMs, error };
}

function addHash(group: Command, context: RunContext): void {
  const command = endpointCommand(group, 'hashkv', 'print a hash of the keys of each endpoint');
  command.option(
    '--rev <revision>',
    'hash the data as it was at this revision; 0 is the newest',
    integerFlag('rev'),
    0,
  );
  command.action(async (flags: { cluster?: boolean; rev: number }) => {
    await withClient(context, command, async (scope) => {
      const request = { revision: flags.rev };
      const list = await eachEndpoint(context, scope, flags, async (endpoint): Promise<EndpointHash | undefined> => {
        try {
          const hash = await scope.client.call(MaintenanceService.methods.hashKV, request, { endpoint });
          return { endpoint, hash };
        } catch (error) {
          return failed(context, `Failed to get the hash of endpoint ${endpoint} (${describeError(error)})`);
        }
      });
      scope.printer.endpointHash(list);
    });
  });
}

// Sends to all endpoints at once. The answers are in the order of the endpoints, without those that failed.
async function eachEndpoint<T>(
  context: RunContext,
  scope: CommandScope,
  { cluster }: { readonly cluster?: boolean },
  ask: (endpoint: string) => Promise<T | undefined>,
): Promise<T[]> {
  const endpoints = cluster === true ? await clusterEndpoints(context, scope) : scope.flags.endpoints;
  const answers = await Promise.all(endpoints.map(ask));
  return answers.filter((answer) => answer !== undefined);
}

/** The client URLs of all members. One that must not get the folder's password is omitted, and reported as a failure. */
export async function clusterEndpoints(context: RunContext, { client, flags }: CommandScope): Promise<string[]> {
  const urls = await clientUrlsOfMembers(client);
  if (flags.passwordFile === undefined) return urls;
  for (const url of urls.filter((each) => !usesTls(each))) {
    failed(context, `Skipped ${url}: the folder's password is not sent without TLS; give --user to ask it`);
  }
  return urls.filter(usesTls);
}

async function clientUrlsOfMembers(client: Client): Promise<string[]> {
  try {
    const { members } = await client.cluster.memberList();
    return members.flatMap((member) => member.clientUrls);
  } catch (cause) {
    const text = `failed to fetch endpoints from member list: ${describeError(cause)}`;
    throw new CtlError(cause instanceof ClientError ? ExitCode.error : ExitCode.badArgs, text, { cause });
  }
}

function failed(context: RunContext, text: string): undefined {
  lineWriter(context.io.stderr)(text);
  context.exitCode = ExitCode.error;
  return undefined;
}
