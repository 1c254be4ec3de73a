// txn: reads comparisons and requests from stdin, and runs them as one transaction.
import { KVService, type RequestOp, type TxnRequest } from '@understudy/protocol';
import { Command } from 'commander';
import { badArgs, CtlError, ExitCode } from '../exit-code.js';
import { resolveGlobalFlags } from '../global-flags.js';
import { type Io, lineWriter, readLines } from '../io.js';
import { type RunContext, withClient } from '../run-context.js';
import { parseComparison, splitWords } from '../txn-grammar.js';
import {
  addDelFlags,
  addGetFlags,
  addPutFlags,
  type DelFlags,
  delRequest,
  type GetFlags,
  getRequest,
  type PutFlags,
  putRequest,
  type WordBytes,
} from './kv-flags.js';

export function addTxnCommand(program: Command, context: RunContext): void {
  const command = program.command('txn').description('read a transaction from stdin and run it');
  command.argument('[words...]').usage('[options]').option('-i, --interactive', 'ask for each part');
  command.addHelpText('after', HELP);
  command.action(async (words: string[], flags: { interactive?: boolean }) => {
    if (words.length > 0) throw badArgs('txn command does not accept argument');
    const { maxRequestBytes } = resolveGlobalFlags(command, context.io.env);
    const request = await readTransaction(context.io, flags.interactive ?? false, maxRequestBytes);
    await withClient(context, command, async ({ client, printer }) => {
      await printer.txn(await client.call(KVService.methods.txn, request), request);
    });
  });
}

const HELP = `
Three lists of lines, each ended by an empty line, the last one also by the end of the text:
comparisons, requests if all of them hold, requests if one does not.
  mod("key") > "0"          also version, create, value, lease; also =, != and <

  put key "new value"

  get key
`;

async function readTransaction(io: Io, interactive: boolean, maxBytes: number): Promise<TxnRequest> {
  const prompt = interactive ? lineWriter(io.stdout) : () => {};
  const lines = readLines(io, { bytes: maxBytes, of: 'request' });
  const section = async <T>(title: string, parse: (line: string) => T, unfinished?: string): Promise<T[]> => {
    prompt(title);
    const items: T[] = [];
    for (;;) {
      const next = await lines.next();
      // Editors omit the end of the last line, and the empty line with it.
      if (next.done === true && unfinished === undefined) return items;
      if (next.done === true)
        throw new CtlError(ExitCode.invalidInput, `EOF (an empty line must follow the ${unfinished}; nothing was run)`);
      const line = next.value.trim();
      if (line === '') return items;
      items.push(parse(line));
    }
  };
  try {
    const compare = await section('compares:', parseComparison, 'comparisons');
    const success = await section('success requests (get, put, del):', parseOperation, 'success requests');
    const failure = await section('failure requests (get, put, del):', parseOperation);
    return { compare, success, failure };
  } finally {
    // A pipe that stays open would keep the process running.
    await lines.return();
  }
}

// A word has one byte for each character, so that literals such as "\xff" are exact.
const latin1Bytes: WordBytes = (word) => Buffer.from(word, 'latin1');

/** One request line: the command with its own flags and arguments. */
export function parseOperation(line: string): RequestOp {
  const [name, ...words] = splitWords(line);
  if (words.length === 0) throw new CtlError(ExitCode.invalidInput, `invalid txn compare request: ${line}`);
  let parsed: RequestOp | undefined;
  const quiet = (): Command => {
    const command = new Command(name).exitOverride().configureOutput({ writeErr: () => {}, writeOut: () => {} });
    return command.argument('[words...]').helpOption(false);
  };
  const parsers: Readonly<Record<string, () => Command>> = {
    get: () =>
      addGetFlags(quiet()).action((rest: string[], flags: GetFlags) => {
        parsed = { requestRange: getRequest(rest, flags, latin1Bytes) };
      }),
    put: () =>
      addPutFlags(quiet()).action((rest: string[], flags: PutFlags) => {
        parsed = { requestPut: putRequest(rest, flags, latin1Bytes, undefined) };
      }),
    del: () =>
      addDelFlags(quiet()).action((rest: string[], flags: DelFlags) => {
        parsed = { requestDeleteRange: delRequest(rest, flags, latin1Bytes) };
      }),
  };
  const parser = name !== undefined && Object.hasOwn(parsers, name) ? parsers[name] : undefined;
  try {
    parser?.().parse(words, { from: 'user' });
  } catch (cause) {
    if (cause instanceof CtlError) throw cause;
    throw new CtlError(ExitCode.invalidInput, `invalid txn request: ${line}`, { cause });
  }
  if (parsed === undefined) throw new CtlError(ExitCode.invalidInput, `invalid txn request: ${line}`);
  return parsed;
}
