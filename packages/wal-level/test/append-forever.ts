/** Appends to the log in the directory given until it is killed, and prints each index once it is acknowledged. */
import { completed } from '@understudy/store/testing';
import { type WalEngine, WalLevel } from '../src/index.js';
import { appendOf, MEMBER } from './memory-log.js';

const [directory, engine] = process.argv.slice(2) as [string, WalEngine];
const log = await WalLevel.open({ directory }, { identity: MEMBER, engine });
for (let index = 1; ; index++) {
  await completed((done) => log.append(appendOf(index, 1), done));
  process.stdout.write(`${index}\n`);
}
