/**
 * Replays data-driven scripts of the reference implementation, every line equal. One test a file. The directory comes
 * from RAFT_CONFORMANCE_DIR.
 */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { ConfChangeEnv } from './conformance/conf-change-env.js';
import { InteractionEnv } from './conformance/interaction-env.js';
import { handleQuorum } from './conformance/quorum-env.js';
import { type Block, parseScript } from './conformance/script.js';

const directory = process.env['RAFT_CONFORMANCE_DIR'] ?? '';

const KINDS: Readonly<Record<string, () => (block: Block) => string>> = {
  quorum: () => handleQuorum,
  confchange: () => {
    const env = new ConfChangeEnv();
    return (block) => env.handle(block);
  },
  interaction: () => {
    const env = new InteractionEnv();
    return (block) => env.handle(block);
  },
};
const missing = Object.keys(KINDS).filter((kind) => !existsSync(join(directory, kind)));
if (directory !== '' && missing.length > 0) {
  throw new Error(`RAFT_CONFORMANCE_DIR is ${directory}: it has no folder ${missing.join(', ')}`);
}

for (const [kind, begin] of Object.entries(KINDS)) {
  const folder = join(directory, kind);
  describe(`conformance: ${kind}`, () => {
    if (directory === '') {
      it.skip('RAFT_CONFORMANCE_DIR is not set', () => {});
      return;
    }
    const files = readdirSync(folder, { withFileTypes: true }).filter((file) => file.isFile() && file.name[0] !== '.');
    for (const { name } of files.sort((a, b) => (a.name < b.name ? -1 : 1))) {
      it(`replays ${name}`, () => {
        const handle = begin();
        const blocks = parseScript(readFileSync(join(folder, name), 'utf8'));
        expect(blocks.length).toBeGreaterThan(0);
        for (const block of blocks) {
          const actual = handle(block).replace(/\n$/, '');
          expect(actual, `${name}:${block.line}: ${block.command}`).toBe(block.expected);
        }
      });
    }
  });
}
