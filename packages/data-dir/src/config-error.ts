import { DirectoryError } from '@understudy/cluster/internal/directory';
import { ClusterError } from '@understudy/cluster/internal/machine';

interface ConfigErrorOptions extends ErrorOptions {
  readonly code?: string | undefined;
  readonly option?: string | undefined;
  readonly detail?: string | undefined;
  readonly finding?: string | undefined;
}

/** A flag, or a combination of flags, that cannot be used. The message is one line and names the flag. */
export class ConfigError extends Error {
  override readonly name = 'ConfigError';
  /** `in-use`: another process has the port or the directory, so a retry may succeed. Otherwise `invalid`. */
  readonly code: string;
  /** The setting at fault, or the first of several: `data-dir`, or `dataDir` for a program that gave options. */
  readonly option?: string | undefined;
  /** What is wrong with `option`: the message without that name. */
  readonly detail?: string | undefined;
  /** If the stored data cannot be used: why, without the advice about flags and commands. */
  readonly finding?: string | undefined;

  constructor(message?: string, options?: ConfigErrorOptions) {
    super(message, options);
    this.code = options?.code ?? 'invalid';
    this.option = options?.option;
    this.detail = options?.detail;
    this.finding = options?.finding;
  }

  /** Converts an error of `@understudy/cluster` that a flag has caused. Any other is returned as it is. */
  static from<Other>(error: Other): Other | ConfigError {
    if (!(error instanceof ClusterError)) return error;
    if (error.code === 'several-clusters') return ConfigError.forFlag('join', error.message);
    if (!(error instanceof DirectoryError)) return error;
    const { code, message, finding, cause, mustJoin } = error;
    return ConfigError.forFlag('data-dir', mustJoin ? `${message}, with --join` : message, {
      code: code === 'in-use' ? code : 'invalid',
      finding,
      ...(cause !== undefined && { cause }),
    });
  }

  /** `flag` is a name without the leading dashes. */
  static forFlag(
    flag: string,
    detail: string,
    options?: Pick<ConfigErrorOptions, 'code' | 'cause' | 'finding'>,
  ): ConfigError {
    return new ConfigError(`--${flag}: ${detail}`, { ...options, option: flag, detail });
  }
}

export function throwAsConfigError(error: unknown): never {
  throw ConfigError.from(error);
}
