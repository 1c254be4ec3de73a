// Runs the commands of the manual's pages on operation, on machines with a network of their own.
import { expect, it } from 'vitest';
import { describeManual, read, threeVoters } from './manual.js';

describeManual('operation', () => {
  it('adds, replaces and removes a machine', async () => {
    const operator = await threeVoters(5);
    const next = read('members.md');
    const voters = `ctl member list | awk -F', ' '$6 == "false" { print $3 }' | sort | xargs`;
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(1, /^n1 n2 n3 n4\n/, voters);

    await operator.server(2).end('SIGKILL');
    await operator.sees(1, /3 of 4 voters answer/);
    await operator.follow(next());
    await operator.follow(next());
    await operator.sees(1, /^n1 n3 n4 n5\n/, voters);

    await operator.follow(next());
    await operator.sees(1, /^n1 n4 n5\n/, voters);
    await operator.sees(3, /^hello\nworld\n/, 'ctl get hello');
    expect(await operator.run(5, 'ctl get hello --consistency=s')).toBe('hello\nworld\n');

    await operator.follow(next());
    expect(await operator.server(4).exited()).toMatchObject({ code: 0 });
    await operator.sees(1, /^n1 n5\n/, voters);
  });
});
