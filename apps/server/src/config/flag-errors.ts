/** Errors that involve more than one flag. All names are without the leading dashes. */
import { ConfigError } from '@understudy/data-dir';

/** `option` is the flag that the message begins with, and `others` are the other flags that contribute to the error. */
export class CombinationError extends ConfigError {
  readonly others: readonly string[];

  constructor(flag: string, others: readonly string[], detail: string) {
    super(`--${flag}: ${detail}`, { option: flag, detail });
    this.others = others;
  }
}

/** With `value`, only that value of `other` conflicts. */
export function conflictError(
  flag: string,
  other: string,
  { value, reason }: { readonly value?: string | undefined; readonly reason?: string } = {},
): ConfigError {
  const detail = `cannot be combined with --${other}${value === undefined ? '' : `=${value}`}`;
  return new CombinationError(flag, [other], reason === undefined ? detail : `${detail}; ${reason}`);
}

/** Throws ConfigError if only some of the flags have a non-empty value. */
export function requireTogether(values: Readonly<Record<string, string | readonly string[]>>): void {
  const [given] = Object.entries(values).find(([, value]) => value.length > 0) ?? [];
  const [missing] = Object.entries(values).find(([, value]) => value.length === 0) ?? [];
  if (given !== undefined && missing !== undefined) throw ConfigError.forFlag(given, `requires --${missing}`);
}
