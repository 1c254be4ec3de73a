import { expect, test } from 'vitest';
import { retyped } from '../src/typed-command.js';

test.each([
  [['save', 'my file', '--endpoints=a:1,b:2'], 'ctl save "my file" --endpoints=a:1,b:2 --more'],
  [['--user', 'root:se:cret', 'save'], 'ctl --user root save --more'],
  [['--user=root:secret', 'save'], 'ctl --user=root save --more'],
  [['--password', 'secret', '--auth-jwt-token=secret', 'save'], 'ctl save --more'],
  [['--backup-url=s3://b/p?region=a&timeout=1s'], 'ctl --backup-url="s3://b/p?region=a&timeout=1s" --more'],
  [['save', '--', '-file'], 'ctl save --more -- -file'],
])('%j is printed for a shell, without secrets', (words, line) => {
  expect(retyped({ words }, '--more')).toBe(line);
});
