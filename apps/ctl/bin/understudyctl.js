#!/usr/bin/env node
import module from 'node:module';

// Compiled code is kept from one start to the next, among the system's temporary files.
module.enableCompileCache();

await import('../dist/main.js');
