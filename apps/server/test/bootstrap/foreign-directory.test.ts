import { once } from 'node:events';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from '@understudy/testbed';
import { expect, it } from 'vitest';
import { parseCommandLine } from '../../src/config/command-line.js';
import { resolveConfig } from '../../src/config/config.js';
import { startServer } from '../../src/start-server.js';
import { createLogger } from '../../src/telemetry/logger.js';

it("an etcd's directory is refused before a port is opened", async () => {
  const [port = 0] = await freePorts(1);
  const taken = createServer().listen(port, '127.0.0.1');
  await once(taken, 'listening');
  const dataDir = await mkdtemp(join(tmpdir(), 'foreign-directory-'));
  try {
    await mkdir(join(dataDir, 'member', 'snap'), { recursive: true });
    await writeFile(join(dataDir, 'member', 'snap', 'db'), 'etcd');
    const parsed = parseCommandLine(
      [
        `--data-dir=${dataDir}`,
        `--listen-peer-urls=http://127.0.0.1:${port}`,
        '--listen-client-urls=http://127.0.0.1:1',
      ],
      {},
      '0.0.0',
    );
    if (parsed.kind !== 'run') throw new Error('the flags do not run a server');
    const started = startServer({ logger: createLogger('n', 'silent', 'json') }, resolveConfig(parsed.flags, false));
    await expect(started).rejects.toThrow('is the data directory of an etcd');
  } finally {
    taken.close();
    await rm(dataDir, { recursive: true, force: true });
  }
});
