/** The two routes of a kubelet with which the API server answers `kubectl logs` and `kubectl exec`. */
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { createServer } from 'node:https';
import type { KeyPair } from '@understudy/testbed';
import { type WebSocket, WebSocketServer } from 'ws';
import { NODE_ADDRESS } from '../network.js';
import { KUBELET_PORT, type Kubelet } from './kubelet.js';
import type { Sandbox } from './sandbox.js';

/** The first byte of each message of the protocol `v5.channel.k8s.io`. */
const CHANNELS = { stdin: 0, stdout: 1, stderr: 2, status: 3, close: 255 } as const;
const NORMAL_CLOSURE = 1000;

export function serveKubelet(kubelet: Kubelet, { certFile, keyFile }: KeyPair): void {
  const parse = (request: IncomingMessage) => {
    const { pathname, searchParams } = new URL(request.url ?? '', 'https://kubelet');
    const [, , namespace = '', name = ''] = pathname.split('/');
    return { life: kubelet.tenant(namespace).find(name), query: searchParams };
  };
  const server = createServer({ cert: readFileSync(certFile), key: readFileSync(keyFile) }, (request, response) => {
    const { life, query } = parse(request);
    if (life?.sandbox == null) return void response.writeHead(404).end('the container has not started');
    const lastRun =
      readFileSync(life.placement.logFile, 'utf8')
        .split(/^# \S+ start of .*\n/m)
        .at(-1) ?? '';
    const lines = lastRun.match(/^[^#].*\n/gm) ?? [];
    response.end(lines.slice(-Number(query.get('tailLines') ?? lines.length)).join(''));
  });
  new WebSocketServer({ server }).on('connection', (socket, request) => {
    const { life, query } = parse(request);
    if (life?.sandbox == null) socket.close();
    else void execute(life.sandbox, query.getAll('command'), query.get('input') === '1', socket);
  });
  server.listen(KUBELET_PORT, NODE_ADDRESS);
}

/** The command has the network, the files and the variables of the container, but a process namespace of its own. */
async function execute(sandbox: Sandbox, command: string[], hasInput: boolean, socket: WebSocket): Promise<void> {
  const child = sandbox.start([hasInput ? 'pipe' : 'ignore', 'pipe', 'pipe'], command);
  const send = (channel: number) => (bytes: Buffer) => socket.send(Buffer.concat([Buffer.of(channel), bytes]));
  child.stdout?.on('data', send(CHANNELS.stdout));
  child.stderr?.on('data', send(CHANNELS.stderr));
  child.stdin?.on('error', () => {});
  socket.on('error', () => {});
  socket.on('message', (message: Buffer) => {
    if (message[0] === CHANNELS.stdin) child.stdin?.write(message.subarray(1));
    else if (message[0] === CHANNELS.close) child.stdin?.end();
  });
  const [code] = await once(child, 'close');
  const details = { causes: [{ reason: 'ExitCode', message: String(code) }] };
  const status = code === 0 ? { status: 'Success' } : { status: 'Failure', reason: 'NonZeroExitCode', details };
  send(CHANNELS.status)(Buffer.from(JSON.stringify(status)));
  socket.close(NORMAL_CLOSURE);
}
