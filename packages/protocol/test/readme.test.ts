import { readFileSync } from 'node:fs';
import { expect, it, vi } from 'vitest';
import { FrameKind, MINIMUM_LIMITS } from '../src/index.js';

const readme = readFileSync(new URL('../README.md', import.meta.url), 'utf8');
const format = readFileSync(new URL('../FORMAT.md', import.meta.url), 'utf8');

it('the example of the README is examples/put.ts, and runs', async () => {
  const example = readFileSync(new URL('../examples/put.ts', import.meta.url), 'utf8');
  expect(readme).toContain(`\`\`\`ts\n${example}\`\`\``);
  const log = vi.spyOn(console, 'log').mockImplementation(() => {});
  await import('../examples/put.js');
  expect(log.mock.calls).toEqual([['/etcdserverpb.KV/Put stage'], ['revision 2']]);
  log.mockRestore();
});

it('FORMAT.md lists every kind of message of the framing', () => {
  for (const [name, number] of Object.entries(FrameKind)) {
    expect(format).toMatch(new RegExp(`\\| ${number} \\| ${name.toLowerCase().replace('_', '-')} \\|`));
  }
});

it('FORMAT.md has the limits that hold before hello', () => {
  const { maxFrameBytes, maxCalls, maxStreams, streamWindowBytes } = MINIMUM_LIMITS;
  expect(format).toContain(
    `${maxFrameBytes / 2 ** 20} MiB a frame, ${maxCalls} calls, ${maxStreams} streams, ${streamWindowBytes / 1024} KiB a stream`,
  );
});
