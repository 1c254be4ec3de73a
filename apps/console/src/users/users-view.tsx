/** Users and roles, and whether a log-in is needed. */
import type { ComponentChildren } from 'preact';
import { useEffect, useState } from 'preact/hooks';
import { authRevision, client, needsRoot } from '../session/session.js';
import { Button } from '../ui/button.js';
import type { Run } from '../ui/dialog.js';
import { Badge, Card, Page } from '../ui/layout.js';
import { Empty, Loaded, Notice } from '../ui/states.js';
import { Table } from '../ui/table.js';
import { useLoad } from '../ui/use-load.js';
import { type Accounts, type Role, readAccounts, type User } from './accounts.js';
import { AddRole, AddUser, Change, ChangePassword, type DialogProps, GrantPermission, GrantRole } from './dialogs.js';
import { describeAccess, describeKeys, keysOf } from './permissions.js';
import './users.css';

/** The cluster reports changes of users and roles only while authentication is enabled. */
const POLL_MS = 3000;

type Dialog = (props: DialogProps) => ComponentChildren;

interface Props {
  readonly accounts: Accounts;
  readonly open: (dialog: Dialog) => void;
}

export function UsersView() {
  const load = useLoad((signal) => readAccounts(client(), signal), [], authRevision.value === 0 ? POLL_MS : undefined);
  useEffect(load.reload, [authRevision.value]);
  const [dialog, setDialog] = useState<{ readonly show: Dialog } | null>(null);
  const open = (show: Dialog): void => setDialog({ show });
  return (
    <Page title="Users and roles" actions={load.value?.isEnabled && <TurnOff open={open} />}>
      <Loaded load={load}>
        {(accounts) => (
          <>
            {!accounts.isEnabled && <TurnOn accounts={accounts} open={open} />}
            {!accounts.isAll && <p class="muted">Without the role root, you see only yourself and your roles.</p>}
            <div class="split">
              <Users accounts={accounts} open={open} />
              <Roles accounts={accounts} open={open} />
            </div>
          </>
        )}
      </Loaded>
      {dialog?.show({ onDone: load.reload, onClose: () => setDialog(null) })}
    </Page>
  );
}

/** A dialog that only asks. */
function asking(action: string, effect: string, run: Run): Dialog {
  return (props) => (
    <Change {...props} danger title={`${action}?`} action={action} run={run}>
      <p class="effect">{effect}</p>
    </Change>
  );
}

function TurnOn({ accounts: { users }, open }: Props) {
  const hasRoot = users.some(({ name, roles }) => name === 'root' && roles.includes('root'));
  const effect = 'Every client without a log-in or a certificate is refused from then on, and so is this page.';
  const dialog = asking('Enable authentication', effect, (options) => client().auth.enable(options));
  return (
    <Notice tone="warn" title="Authentication is off">
      <p>Whoever reaches the cluster may do everything.</p>
      <Button
        small
        forbidden={hasRoot ? undefined : 'First add the user root, and grant it the role root.'}
        onClick={() => open(dialog)}
      >
        Turn it on
      </Button>
    </Notice>
  );
}

function TurnOff({ open }: Pick<Props, 'open'>) {
  const effect = 'Whoever reaches the cluster may then read and change everything. Users and roles are kept.';
  const dialog = asking('Disable authentication', effect, (options) => client().auth.disable(options));
  return (
    <Button forbidden={needsRoot.value} onClick={() => open(dialog)}>
      Disable authentication
    </Button>
  );
}

interface ActionProps extends Pick<Props, 'open'> {
  readonly icon: 'plus' | 'close' | 'trash' | 'key';
  readonly label: string;
  readonly dialog: Dialog;
  readonly forbidden?: string | undefined;
}

function Action({ icon, label, dialog, forbidden, open }: ActionProps) {
  return (
    <Button
      small
      kind="quiet"
      icon={icon}
      label={label}
      forbidden={needsRoot.value ?? forbidden}
      onClick={() => open(dialog)}
    />
  );
}

/** The cluster refuses to delete the user root or the role root, or to part them. */
function whyRootStays({ isEnabled }: Accounts, ...names: string[]): string | undefined {
  return isEnabled && names.every((name) => name === 'root')
    ? 'Authentication needs the user root with the role root.'
    : undefined;
}

function Account({ name, children }: { readonly name: string; readonly children: ComponentChildren }) {
  return (
    <div class="account">
      <strong class="mono">{name}</strong>
      {children}
    </div>
  );
}

function Users({ accounts, open }: Props) {
  const { auth } = client();
  const grantable = [...new Set([...accounts.roles.map(({ name }) => name), 'root'])];
  const roles = ({ name, roles }: User) => (
    <div class="grants">
      {roles.map((role) => (
        <span key={role} class="grant">
          <span class="mono">{role}</span>
          <Action
            open={open}
            icon="close"
            label={`Revoke the role ${role} from ${name}`}
            forbidden={whyRootStays(accounts, name, role)}
            dialog={asking('Revoke the role', `${name} loses the permissions of ${role}.`, (options) =>
              auth.userRevokeRole(name, role, options),
            )}
          />
        </span>
      ))}
      <Action
        open={open}
        icon="plus"
        label={`Grant ${name} a role`}
        dialog={(props) => <GrantRole {...props} user={name} roles={grantable} />}
      />
    </div>
  );
  const actions = ({ name }: User) => (
    <div class="actions">
      <Action
        open={open}
        icon="key"
        label={`Change the password of ${name}`}
        dialog={(props) => <ChangePassword {...props} user={name} />}
      />
      <Action
        open={open}
        icon="trash"
        label={`Delete the user ${name}`}
        forbidden={whyRootStays(accounts, name)}
        dialog={asking('Delete the user', `Every client of ${name} is refused from then on.`, (options) =>
          auth.userDelete(name, options),
        )}
      />
    </div>
  );
  const add = (
    <Button small icon="plus" forbidden={needsRoot.value} onClick={() => open((props) => <AddUser {...props} />)}>
      New user
    </Button>
  );
  return (
    <Card flush title="Users" actions={add}>
      {accounts.users.length === 0 ? (
        <Empty icon="users" title="No users yet">
          Begin with the user root.
        </Empty>
      ) : (
        <Table
          label="Users"
          rows={accounts.users}
          rowKey={({ name }) => name}
          columns={[
            { title: 'Name and roles', cell: (row) => <Account name={row.name}>{roles(row)}</Account> },
            { title: 'Actions', quiet: true, numeric: true, cell: actions },
          ]}
        />
      )}
    </Card>
  );
}

function Roles({ accounts, open }: Props) {
  const { auth } = client();
  const permissions = ({ name, permissions }: Role) => {
    if (name === 'root') return <Badge tone="accent">everything</Badge>;
    return (
      <div class="grants">
        {permissions.map((permission) => {
          const text = `${describeAccess(permission)} ${describeKeys(permission)}`;
          const revoke = asking('Revoke the permission', `The role ${name} may no longer ${text}.`, (options) =>
            auth.roleRevokePermission(name, keysOf(permission), options),
          );
          return (
            <span key={text} class="grant">
              <span>{text}</span>
              <Action open={open} icon="close" label={`Revoke from ${name}: ${text}`} dialog={revoke} />
            </span>
          );
        })}
        <Action
          open={open}
          icon="plus"
          label={`Grant ${name} a permission`}
          dialog={(props) => <GrantPermission {...props} role={name} />}
        />
      </div>
    );
  };
  const actions = ({ name }: Role) => (
    <Action
      open={open}
      icon="trash"
      label={`Delete the role ${name}`}
      forbidden={whyRootStays(accounts, name)}
      dialog={asking('Delete the role', `Every user with ${name} loses its permissions.`, (options) =>
        auth.roleDelete(name, options),
      )}
    />
  );
  const add = (
    <Button small icon="plus" forbidden={needsRoot.value} onClick={() => open((props) => <AddRole {...props} />)}>
      New role
    </Button>
  );
  return (
    <Card flush title="Roles" actions={add}>
      {accounts.roles.length === 0 ? (
        <Empty icon="lock" title="No roles yet">
          A role says which keys its users may read and write.
        </Empty>
      ) : (
        <Table
          label="Roles"
          rows={accounts.roles}
          rowKey={({ name }) => name}
          columns={[
            { title: 'Name and permissions', cell: (row) => <Account name={row.name}>{permissions(row)}</Account> },
            { title: 'Actions', quiet: true, numeric: true, cell: actions },
          ]}
        />
      )}
    </Card>
  );
}
