// The flag --bump-revision of all commands that restore or recover.
import { Option } from 'commander';
import { atLeast } from '../number-argument.js';

export function bumpRevisionOption(): Option {
  return new Option(
    '--bump-revision <count>',
    '0 keeps the revision and the history, for a planned move; another number is the least by which the revision rises (default: it rises above the data, the backups and a floor from the clock)',
  ).argParser(atLeast(0, 'bump-revision'));
}
