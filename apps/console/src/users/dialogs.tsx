/** The dialogs that change users and roles. Each names its effect, and calls `onDone` after it. */
import type { Access } from '@understudy/client';
import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { unescapeBytes } from '../keys/byte-escapes.js';
import { client, reconnect, userName } from '../session/session.js';
import { BoundConfirm, OutdatedError } from '../ui/bound-confirm.js';
import type { Run, RunOptions } from '../ui/dialog.js';
import { Choice, Field, TextField } from '../ui/fields.js';
import { Notice } from '../ui/states.js';
import { describeAccess, describeKeys, replacedBy } from './permissions.js';

export interface DialogProps {
  readonly onDone: () => void;
  readonly onClose: () => void;
}

interface ChangeProps extends DialogProps {
  readonly title: string;
  readonly action: string;
  readonly danger?: boolean;
  readonly run: Run;
  readonly children: ComponentChildren;
}

export function Change({ run, onDone, ...rest }: ChangeProps) {
  const apply = async (revision: number, options: RunOptions): Promise<void> => {
    await requireRevision(revision, options);
    await run(options);
    onDone();
  };
  return <BoundConfirm {...rest} done="Done." read={readRevision} run={apply} />;
}

async function readRevision(options: RunOptions): Promise<number> {
  return (await client().auth.status(options)).authRevision;
}

/** The API has no conditional change of users and roles, so this is checked immediately before the change. */
async function requireRevision(displayed: number, options: RunOptions): Promise<void> {
  if ((await readRevision(options)) === displayed) return;
  throw new OutdatedError('Users or roles have changed since this dialog opened. Nothing was done.');
}

function NameField({ onInput }: { readonly onInput: (name: string) => void }) {
  return <TextField label="Name" hint="Without spaces at its ends." pattern="\S(.*\S)?" onInput={onInput} />;
}

/** Two fields for one password. `typed` throws if they differ. */
function useNewPassword(first: { readonly optional?: boolean; readonly hint?: string } = {}) {
  const [password, setPassword] = useState('');
  const [again, setAgain] = useState('');
  const fields = (
    <>
      <TextField secret label="Password" {...first} onInput={setPassword} />
      <TextField secret optional label="Type it again" onInput={setAgain} />
    </>
  );
  const typed = (): string => {
    if (password !== again) throw new Error('The two passwords differ. Nothing was done.');
    return password;
  };
  return { fields, typed };
}

export function AddUser(props: DialogProps) {
  const [name, setName] = useState('');
  const password = useNewPassword({
    optional: true,
    hint: 'Without one, the user needs a client certificate, and can never get a password.',
  });
  return (
    <Change
      {...props}
      title="New user"
      action="Add the user"
      run={(options) => client().auth.userAdd(name, { password: password.typed() || undefined, ...options })}
    >
      <NameField onInput={setName} />
      {password.fields}
    </Change>
  );
}

export function ChangePassword({ user, ...props }: DialogProps & { readonly user: string }) {
  const { fields, typed } = useNewPassword();
  const run: Run = async (options) => {
    const [password, isOwn] = [typed(), user === userName.value];
    await client().auth.userChangePassword(user, password, options);
    if (isOwn) reconnect({ user, password });
  };
  return (
    <Change {...props} title="New password" action="Change the password" run={run}>
      <p>
        Every client of <span class="mono">{user}</span> must log in again, with the new password.
      </p>
      {fields}
    </Change>
  );
}

export function GrantRole({
  user,
  roles,
  ...props
}: DialogProps & { readonly user: string; readonly roles: readonly string[] }) {
  const [role, setRole] = useState('');
  return (
    <Change
      {...props}
      title="Grant a role"
      action="Grant the role"
      run={(options) => client().auth.userGrantRole(user, role, options)}
    >
      <p>
        <span class="mono">{user}</span> gets{' '}
        {role === 'root' ? 'every permission, also on members and users' : 'all permissions of the role'}.
      </p>
      <Field label="Role">
        <select required value={role} onChange={({ currentTarget }) => setRole(currentTarget.value)}>
          <option value="">Choose a role</option>
          {roles.map((name) => (
            <option key={name} value={name}>
              {name}
            </option>
          ))}
        </select>
      </Field>
    </Change>
  );
}

export function AddRole(props: DialogProps) {
  const [name, setName] = useState('');
  return (
    <Change {...props} title="New role" action="Add the role" run={(options) => client().auth.roleAdd(name, options)}>
      <NameField onInput={setName} />
    </Change>
  );
}

const ACCESS = [
  ['read', 'Read'],
  ['write', 'Write'],
  ['readwrite', 'Both'],
] as const;
const REACH = [
  ['prefix', 'A prefix'],
  ['key', 'One key'],
  ['all', 'All keys'],
] as const;

export function GrantPermission({ role, onDone, onClose }: DialogProps & { readonly role: string }) {
  const [access, setAccess] = useState<Access>('read');
  const [reach, setReach] = useState<(typeof REACH)[number][0]>('prefix');
  const [text, setText] = useState('');
  const keys = reach === 'key' ? { key: unescapeBytes(text) } : { prefix: unescapeBytes(reach === 'all' ? '' : text) };
  const read = async (options: RunOptions) => ({
    revision: await readRevision(options),
    granted: (await client().auth.roleGet(role, options)).perm,
  });
  return (
    <BoundConfirm
      title="Grant a permission"
      action={(state) =>
        state && replacedBy(state.granted, access, keys) ? 'Replace the permission' : 'Grant the permission'
      }
      done="Done."
      read={read}
      effect={({ granted }) => {
        const replaced = replacedBy(granted, access, keys);
        return (
          replaced && (
            <Notice tone="warn" title={`The role loses ${access === 'read' ? 'write' : 'read'} access`}>
              <p>
                This replaces its permission to {describeAccess(replaced)} {describeKeys(replaced)}.
              </p>
            </Notice>
          )
        );
      }}
      run={async ({ revision }, options) => {
        await requireRevision(revision, options);
        await client().auth.roleGrantPermission(role, access, keys, options);
        onDone();
      }}
      onClose={onClose}
    >
      <p>
        Every user with the role <span class="mono">{role}</span> gets it at once.
      </p>
      <div class="row">
        <Choice label="Access" value={access} options={ACCESS} onChange={setAccess} />
        <Choice
          label="Keys"
          value={reach}
          options={REACH}
          onChange={(next) => {
            setReach(next);
            if (next === 'all') setText('');
          }}
        />
      </div>
      {reach !== 'all' && (
        <TextField
          label={reach === 'key' ? 'Key' : 'Prefix'}
          hint="Write \xNN for a byte that is not text."
          onInput={setText}
        />
      )}
    </BoundConfirm>
  );
}
