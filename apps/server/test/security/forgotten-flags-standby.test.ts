import { expect, it } from 'vitest';
import { SECURITY_FLAGS } from '../../src/config/flags/security-flags.js';
import { describeForgottenFlags } from './forgotten-flags.js';
import { SETUPS } from './setups.js';

it('the setups use every security flag that takes a file or a list', () => {
  const used = Object.values(SETUPS).flatMap(({ settings }) => Object.keys(settings));
  const wanted = SECURITY_FLAGS.flags.filter(({ kind, choices }) => (kind === 'text' || kind === 'list') && !choices);
  expect(wanted.map(({ name }) => name).filter((name) => !used.includes(name))).toEqual([]);
});

describeForgottenFlags('standby', { 'client certificates': 'all cases', 'a cluster folder': 'right settings' });
