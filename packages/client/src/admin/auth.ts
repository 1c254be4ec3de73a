// Users, roles and permissions, and whether authentication is on. Once it is, only the user root may change them.
import {
  type AuthDisableResponse,
  type AuthEnableResponse,
  type AuthRoleAddResponse,
  type AuthRoleDeleteResponse,
  type AuthRoleGetResponse,
  type AuthRoleGrantPermissionResponse,
  type AuthRoleListResponse,
  type AuthRoleRevokePermissionResponse,
  AuthService,
  type AuthStatusResponse,
  type AuthUserAddResponse,
  type AuthUserChangePasswordResponse,
  type AuthUserDeleteResponse,
  type AuthUserGetResponse,
  type AuthUserGrantRoleResponse,
  type AuthUserListResponse,
  type AuthUserRevokeRoleResponse,
  ObserverService,
  PermissionType,
  type WhoAmIResponse,
} from '@understudy/protocol';
import type { Dispatcher } from '../calls/dispatcher.js';
import { choice, type Names } from '../contracts/arguments.js';
import { CALL_OPTIONS, type CallOptions, NO_OPTIONS } from '../contracts/call-options.js';
import { type Bytes, type KeyRange, toWireRange } from '../kv/key-range.js';

/** A permission of a role. */
export type Access = 'read' | 'write' | 'readwrite';

export interface UserAddOptions extends CallOptions {
  /** Undefined for a user without a password, who logs in by a client certificate only. */
  readonly password?: string | undefined;
}

const USER_ADD_OPTIONS: Names<UserAddOptions> = { ...CALL_OPTIONS, password: true };

const { methods } = AuthService;

const ACCESS: Readonly<Record<Access, PermissionType>> = {
  read: PermissionType.READ,
  write: PermissionType.WRITE,
  readwrite: PermissionType.READWRITE,
};

/** Manages users, roles and authentication. Once authentication is enabled, most calls need the role root. */
export class Auth {
  private readonly dispatcher: Dispatcher;

  /** Not for applications: a `Client` creates the instances. */
  constructor(dispatcher: Dispatcher) {
    this.dispatcher = dispatcher;
  }

  /** Enables authentication. */
  enable(options: CallOptions = NO_OPTIONS): Promise<AuthEnableResponse> {
    return this.dispatcher.ask(methods.authEnable, {}, options);
  }

  /** Disables authentication: every call is then allowed. */
  disable(options: CallOptions = NO_OPTIONS): Promise<AuthDisableResponse> {
    return this.dispatcher.ask(methods.authDisable, {}, options);
  }

  /** Whether authentication is enabled. */
  status(options: CallOptions = NO_OPTIONS): Promise<AuthStatusResponse> {
    return this.dispatcher.ask(methods.authStatus, {}, options);
  }

  /**
   * Logs in, and returns a token for the option `token` of another client, which then needs no password.
   * @throws ClientError INVALID_ARGUMENT for a wrong user or password; FAILED_PRECONDITION if authentication is
   * disabled
   */
  async logIn(user: string, password: string, options: CallOptions = NO_OPTIONS): Promise<string> {
    return (await this.dispatcher.ask(methods.authenticate, { name: user, password }, options)).token;
  }

  /** The user of this client, by its password, token or certificate, with its roles and the keys granted to them. */
  whoAmI(options: CallOptions = NO_OPTIONS): Promise<WhoAmIResponse> {
    return this.dispatcher.ask(ObserverService.methods.whoAmI, {}, options);
  }

  /** Adds a user. @throws ClientError FAILED_PRECONDITION if the user exists */
  async userAdd(name: string, options: UserAddOptions = NO_OPTIONS): Promise<AuthUserAddResponse> {
    const { password } = options;
    const noPassword = password === undefined;
    const request = { name, password: password ?? '', options: { noPassword }, hashedPassword: '' };
    return await this.dispatcher.ask(methods.userAdd, request, options, USER_ADD_OPTIONS);
  }

  /** Deletes a user. @throws ClientError FAILED_PRECONDITION if there is none of this name */
  userDelete(name: string, options: CallOptions = NO_OPTIONS): Promise<AuthUserDeleteResponse> {
    return this.dispatcher.ask(methods.userDelete, { name }, options);
  }

  /** The roles of a user. */
  userGet(name: string, options: CallOptions = NO_OPTIONS): Promise<AuthUserGetResponse> {
    return this.dispatcher.ask(methods.userGet, { name }, options);
  }

  /** The names of all users. */
  userList(options: CallOptions = NO_OPTIONS): Promise<AuthUserListResponse> {
    return this.dispatcher.ask(methods.userList, {}, options);
  }

  /** Changes a password; earlier tokens of the user are no longer valid. */
  userChangePassword(
    name: string,
    password: string,
    options: CallOptions = NO_OPTIONS,
  ): Promise<AuthUserChangePasswordResponse> {
    const request = { name, password, hashedPassword: '' };
    return this.dispatcher.ask(methods.userChangePassword, request, options);
  }

  /** Gives a user a role. */
  userGrantRole(user: string, role: string, options: CallOptions = NO_OPTIONS): Promise<AuthUserGrantRoleResponse> {
    return this.dispatcher.ask(methods.userGrantRole, { user, role }, options);
  }

  /** Revokes a role from a user. */
  userRevokeRole(name: string, role: string, options: CallOptions = NO_OPTIONS): Promise<AuthUserRevokeRoleResponse> {
    return this.dispatcher.ask(methods.userRevokeRole, { name, role }, options);
  }

  /** Adds a role without permissions. @throws ClientError FAILED_PRECONDITION if the name is taken */
  roleAdd(name: string, options: CallOptions = NO_OPTIONS): Promise<AuthRoleAddResponse> {
    return this.dispatcher.ask(methods.roleAdd, { name }, options);
  }

  /** Deletes a role, and revokes it from its users. */
  roleDelete(role: string, options: CallOptions = NO_OPTIONS): Promise<AuthRoleDeleteResponse> {
    return this.dispatcher.ask(methods.roleDelete, { role }, options);
  }

  /** The permissions of a role. */
  roleGet(role: string, options: CallOptions = NO_OPTIONS): Promise<AuthRoleGetResponse> {
    return this.dispatcher.ask(methods.roleGet, { role }, options);
  }

  /** The names of all roles. */
  roleList(options: CallOptions = NO_OPTIONS): Promise<AuthRoleListResponse> {
    return this.dispatcher.ask(methods.roleList, {}, options);
  }

  /** Allows a role to read or write a key or a range. */
  async roleGrantPermission(
    name: string,
    access: Access,
    keys: Bytes | KeyRange,
    options: CallOptions = NO_OPTIONS,
  ): Promise<AuthRoleGrantPermissionResponse> {
    const request = { name, perm: { permType: choice('access', access, ACCESS), ...toWireRange(keys) } };
    return await this.dispatcher.ask(methods.roleGrantPermission, request, options);
  }

  /** Revokes a permission from a role. */
  async roleRevokePermission(
    role: string,
    keys: Bytes | KeyRange,
    options: CallOptions = NO_OPTIONS,
  ): Promise<AuthRoleRevokePermissionResponse> {
    return await this.dispatcher.ask(methods.roleRevokePermission, { role, ...toWireRange(keys) }, options);
  }
}
