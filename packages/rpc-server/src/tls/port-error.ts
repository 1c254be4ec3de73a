/** A port cannot be opened as configured. The message is one line and names the flag. */
export class PortError extends Error {
  override readonly name = 'PortError';
  /** `in-use` if another process has the port; otherwise `invalid`. */
  readonly code: string;
  /** The flag at fault, without the leading dashes, if it is known. */
  readonly option?: string | undefined;
  /** What is wrong with `option`: the message without that name. */
  readonly detail?: string | undefined;

  constructor(message?: string, options?: ErrorOptions & Partial<Pick<PortError, 'code' | 'option' | 'detail'>>) {
    super(message, options);
    this.code = options?.code ?? 'invalid';
    this.option = options?.option;
    this.detail = options?.detail;
  }
}

/** `flag` is a name without the leading dashes. */
export function flagError(flag: string, detail: string, code = 'invalid'): PortError {
  return new PortError(`--${flag}: ${detail}`, { code, option: flag, detail });
}
