// The output formats by name.
import { CtlError, ExitCode } from '../exit-code.js';
import { fieldsPrinter } from './fields.js';
import { jsonPrinter } from './json.js';
import type { WritePieces } from './piece-writer.js';
import type { Printer, WriteLine } from './printer.js';
import { protobufPrinter } from './protobuf.js';
import { type SimpleOptions, simplePrinter } from './simple.js';
import { tablePrinter } from './table.js';

export const FORMATS = ['simple', 'table', 'json', 'fields', 'protobuf'] as const;

export interface PrinterOutput {
  readonly line: WriteLine;
  readonly errorLine: WriteLine;
  readonly write: (bytes: Uint8Array) => void;
  readonly stream: WritePieces;
  /** Of the terminal, if the output is one. */
  readonly columns?: number | undefined;
}

/** @throws CtlError when there is no such format */
export function createPrinter(
  format: string,
  { line, errorLine, write, stream, columns }: PrinterOutput,
  options: SimpleOptions,
): Printer {
  switch (format) {
    case 'simple':
      return simplePrinter(line, errorLine, stream, options);
    case 'table':
      return tablePrinter(line, columns);
    case 'json':
      return jsonPrinter(line, stream);
    case 'fields':
      return fieldsPrinter(line, stream);
    case 'protobuf':
      return protobufPrinter(write, stream);
    default:
      throw new CtlError(
        ExitCode.badFeature,
        `unsupported output format ${JSON.stringify(format)}; there are ${FORMATS.join(', ')}`,
      );
  }
}
