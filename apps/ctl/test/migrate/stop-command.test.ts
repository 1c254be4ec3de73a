import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { Readable } from 'node:stream';
import { expect, onTestFinished, test } from 'vitest';
import type { Io } from '../../src/io.js';
import { Reporter } from '../../src/migrate/reporter.js';
import { runStopCommand } from '../../src/migrate/stop-command.js';

test.runIf(process.platform === 'linux')('a canceled stop command leaves no program running', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');
  const output: Uint8Array[] = [];
  const write = (bytes: Uint8Array) => output.push(bytes);
  const canceled = new AbortController();
  const env = { NODE: process.execPath, PORT: String((server.address() as AddressInfo).port) };
  const io: Io = { stdin: Readable.from([]), stdout: write, stderr: write, env, interrupted: canceled.signal };

  const command = `("$NODE" -e "net.connect($PORT, '127.0.0.1')"; true); true`;
  const result = runStopCommand(command, { io, reporter: new Reporter(io) }, canceled.signal);
  const [connection] = (await once(server, 'connection')) as [Socket];
  onTestFinished(() => void connection.destroy());
  canceled.abort();

  await once(connection, 'close');
  expect(await result).not.toBeNull();
  expect(Buffer.concat(output).toString()).toContain('may have stopped members of etcd');
});
