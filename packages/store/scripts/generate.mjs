// Compiles the WebAssembly for CRC32C into a TypeScript module, so that bundles need no separate file.
// With `--check` it writes nothing, and fails if the committed module is out of date.
import { readFileSync, writeFileSync } from 'node:fs';
import loadWabt from 'wabt';

const SOURCE = 'crc32c.wat';
const TARGET = new URL('../src/gen/crc32c-wasm.ts', import.meta.url);

const wabt = await loadWabt();
const parsed = wabt.parseWat(SOURCE, readFileSync(new URL(`../src/${SOURCE}`, import.meta.url), 'utf8'));
parsed.validate();
const generated = `// Generated from ${SOURCE} by scripts/generate.mjs. Do not edit.
export const WASM_BASE64 =
  '${Buffer.from(parsed.toBinary({}).buffer).toString('base64')}';
`;

if (!process.argv.includes('--check')) {
  writeFileSync(TARGET, generated);
} else if (readFileSync(TARGET, 'utf8') !== generated) {
  console.error(`the embedded WebAssembly does not match ${SOURCE}: run "npm run generate"`);
  process.exitCode = 1;
}
