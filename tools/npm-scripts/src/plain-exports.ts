// Vite turns each export into a getter of a hash table, and each use of an import into a call of that getter. V8 can
// inline neither. This plugin replaces the getters by their values as soon as a module has been evaluated.
import type { Plugin } from 'vitest/config';

/** Such a module keeps its getters. Import the variable from it, since a re-export keeps the first value. */
const EXPORTS_A_VARIABLE = /^export (let|var) /m;

// An export is still undefined if it comes from a module in an import cycle; it keeps its getter.
// V8 gives a hash table a fixed shape when it is read as a prototype.
const EPILOGUE = `
{
  const exported = __vite_ssr_exports__;
  for (const [name, value] of Object.entries(exported)) {
    if (value !== undefined) Object.defineProperty(exported, name, { value, writable: true });
  }
  for (const _ in Object.create(exported)) break;
}`;

export const plainExports: Plugin = {
  name: 'plain-exports',
  enforce: 'post',
  transform: (code) => (EXPORTS_A_VARIABLE.test(code) ? null : { code: code + EPILOGUE, map: null }),
};
