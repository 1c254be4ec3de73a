/** The logger that this package needs: the fields of a line, then its text. A pino logger has this interface. */
export interface Logger {
  info(fields: object, text: string): void;
  warn(fields: object, text: string): void;
  error(fields: object, text: string): void;
}
