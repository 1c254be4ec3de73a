// Converts a snapshot of Understudy to one of etcd.
import { type EtcdState, type User, writeEtcdSnapshot } from '@understudy/etcd-data';
import { type UnpackedSnapshot, unpackSnapshot } from '@understudy/mvcc';
import { hash } from 'bcryptjs';
import { badArgs } from '../exit-code.js';
import { type Io, lineWriter } from '../io.js';
import { humanBytes } from '../output/human-bytes.js';
import { progressOf } from './progress.js';
import { withSnapshotInput } from './snapshot-input.js';
import { counted, describeState, hasBcryptHash, needsPasswordLine, withPortablePasswords } from './summary.js';

const ROOT = 'root';
/** etcd's default. */
const BCRYPT_COST = 10;
const LOCKED_OUT =
  'Warning: no user with the role root has a password in etcd. Unless one has a client certificate, export again with --new-root-password';

export interface ExportOptions {
  readonly from: string;
  readonly to: string;
  /** For the user root in the new file; undefined to keep it. */
  readonly rootPassword: string | undefined;
}

export async function exportToEtcd(io: Io, { from, to, rootPassword }: ExportOptions): Promise<void> {
  let changes = 0;
  let unpacked!: UnpackedSnapshot;
  let portable!: ReturnType<typeof withPortablePasswords>;
  const bytes = await writeEtcdSnapshot(to, async (add) => {
    unpacked = await withSnapshotInput(from, progressOf(io, 'Exporting'), ({ chunks }) =>
      unpackSnapshot(chunks, (batch) => {
        changes += batch.length;
        return add(batch);
      }),
    );
    const { content } = unpacked;
    portable = withPortablePasswords(rootPassword === undefined ? content : await withRoot(content, rootPassword));
    // etcd would renew a lease by its checkpoint for ever, and still promise the whole time to its holder.
    return { ...portable.state, leases: content.leases.map((lease) => ({ ...lease, remainingTtl: 0 })) };
  });

  const { status, alarms } = unpacked;
  const { state, needPassword } = portable;
  const print = lineWriter(io.stdout);
  print(`Exported ${counted(status.keys, 'key')} at revision ${state.revision} to ${to} (${humanBytes(bytes)})`);
  print(`Written for etcd: ${describeState(state, changes)}`);
  print(`Left out: the id of the cluster${alarms === 0 ? '' : `, ${counted(alarms, 'alarm')}`}`);
  for (const user of needPassword) print(needsPasswordLine(user));
  const canAdminister = (user: User): boolean => user.roles.includes(ROOT) && hasBcryptHash(user);
  if (state.authEnabled && !state.users.some(canAdminister)) lineWriter(io.stderr)(LOCKED_OUT);
}

async function withRoot(state: EtcdState, password: string): Promise<EtcdState> {
  if (!state.users.some(({ name }) => name === ROOT))
    throw badArgs('--new-root-password: the snapshot has no user root');
  const login = { passwordHash: await hash(password, BCRYPT_COST), noPassword: false };
  return { ...state, users: state.users.map((user) => (user.name === ROOT ? { ...user, ...login } : user)) };
}
