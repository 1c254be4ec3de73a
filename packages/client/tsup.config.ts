// Two bundles: for Node, and for browsers, where Node's emitter is a package that has to come along.
import { readFileSync } from 'node:fs';
import { defineConfig } from 'tsup';
import library from '../../tsup.config.js';

const EVENTS_LICENCE = new URL('node_modules/events/LICENSE', import.meta.url);
/** Bundlers keep a comment that begins like this one. */
const EVENTS_NOTICE = `/*! This file contains the library events:\n\n${readFileSync(EVENTS_LICENCE)}*/`;

export default defineConfig([
  { ...library, clean: false },
  {
    format: library.format,
    entry: ['src/browser.ts'],
    platform: 'browser',
    target: 'es2022',
    noExternal: ['events'],
    footer: { js: EVENTS_NOTICE },
  },
]);
