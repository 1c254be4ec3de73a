/** Takes log messages: a text, and fields beside it. */
export interface Logger {
  debug(message: string, fields?: Readonly<Record<string, unknown>>): void;
  info(message: string, fields?: Readonly<Record<string, unknown>>): void;
  warn(message: string, fields?: Readonly<Record<string, unknown>>): void;
  error(message: string, fields?: Readonly<Record<string, unknown>>): void;
}

/** A member id in a message, as etcd and its tools print it. */
export function hexId(id: number): string {
  return id.toString(16);
}
