// The bytes that `snapshot save` writes: with every acknowledged write, or whatever one member has.
import { ClientError, type SnapshotOptions } from '@understudy/client';
import { etcdErrorName } from '@understudy/protocol';
import { CtlError, describeError, ExitCode } from '../exit-code.js';
import { clientFor, type GlobalFlags } from '../global-flags.js';
import { type Io, lineWriter } from '../io.js';
import { humanBytes } from '../output/human-bytes.js';
import type { CommandScope, RunContext } from '../run-context.js';
import { retyped } from '../typed-command.js';

const PROGRESS_BYTES = 64 * 1024 * 1024;

/** Uses an endpoint that has a quorum. @throws CtlError, ClientError */
export async function* downloadSnapshot(
  context: RunContext,
  { client, flags }: CommandScope,
): AsyncGenerator<Uint8Array> {
  const endpoint = flags.endpoints.length === 1 ? flags.endpoints[0] : undefined;
  let hasBegun = false;
  try {
    for await (const blob of client.maintenance.snapshot({ ...transferOptions(context.io), endpoint })) {
      hasBegun = true;
      yield blob;
    }
  } catch (cause) {
    if (hasBegun || !(await mayLackQuorum(cause, flags))) throw cause;
    throw new CtlError(
      ExitCode.error,
      `no quorum has confirmed that the snapshot would have every acknowledged write: ${describeError(cause)}. To rescue the data that the member has, run: ${retyped(context, '--consistency=s')}`,
    );
  }
}

/** From the first endpoint. @throws ClientError */
export async function* rescueSnapshot({ io }: RunContext, { client, flags }: CommandScope): AsyncGenerator<Uint8Array> {
  const options = { ...transferOptions(io), endpoint: flags.endpoints[0], consistency: 'serializable' } as const;
  if (flags.user === '') return yield* client.maintenance.snapshot(options);
  // A client's own login would wait for a quorum.
  await using anonymous = clientFor({ ...flags, user: '' });
  try {
    yield* anonymous.maintenance.snapshot({ ...options, login: { user: flags.user, password: flags.password ?? '' } });
  } catch (error) {
    // etcd and Understudy 0.2.0 take only a token.
    if (!(error instanceof ClientError) || etcdErrorName(error.message) !== 'userEmpty') throw error;
    yield* client.maintenance.snapshot(options);
  }
}

/** False if no server was reached, since a rescue would not reach it either. */
async function mayLackQuorum(error: unknown, flags: GlobalFlags): Promise<boolean> {
  if (!(error instanceof ClientError) || !['UNAVAILABLE', 'DEADLINE_EXCEEDED'].includes(error.code)) return false;
  if (error.waitedFor !== 'connection') return true;
  // A connection also waits for its login, which needs a quorum.
  await using anonymous = clientFor({ ...flags, user: '' }, flags.endpoints, { timeoutMs: flags.dialTimeoutMs });
  const isUp = (endpoint: string) =>
    anonymous.maintenance.status(endpoint).then(
      () => true,
      ({ waitedFor }: ClientError) => waitedFor !== 'connection',
    );
  return (await Promise.all(flags.endpoints.map(isUp))).includes(true);
}

function transferOptions(io: Io): SnapshotOptions {
  let shownAt = 0;
  return {
    signal: io.interrupted,
    onProgress: ({ bytes, remainingBytes }) => {
      if (bytes - shownAt < PROGRESS_BYTES) return;
      shownAt = bytes;
      lineWriter(io.stderr)(`${humanBytes(bytes)} of about ${humanBytes(bytes + remainingBytes)}`);
    },
  };
}
