import { MachineSecurity, PortSecurity } from '@understudy/protocol';
import { securityLine } from '@understudy/protocol/internal';
import { expect, it } from 'vitest';
import { reviewSecurity } from '../../src/security/review.js';
import type { ReviewedMachine } from '../../src/security/reviewed-machine.js';

const PLAIN = PortSecurity.create({ plainUrls: ['http://10.0.0.1:2379'] });
const TLS = PortSecurity.create({ hasTls: true });
const MUTUAL = { ...TLS, caKeys: ['key'], caSubjects: ['root'], caIssuers: ['root'] };

type Fields = Partial<ReviewedMachine>;

const reporting = (fields: Partial<MachineSecurity>): Fields => ({ report: MachineSecurity.create(fields) });

/** The machines are voters with mutual TLS, unless their fields say otherwise. */
function review(machines: readonly Fields[], requiresLogin = false, hasFolder = false) {
  const complete = machines.map((fields, at): ReviewedMachine => {
    const name = `n${at + 1}`;
    const subject = fields.role === 'standby' ? { name, registration: name } : { name, id: at + 1 };
    return {
      subject,
      role: 'voter',
      report: MachineSecurity.create(),
      client: MUTUAL,
      peer: MUTUAL,
      localUrls: [],
      ...fields,
    };
  });
  return reviewSecurity(complete, { requiresLogin, hasFolder }, 0);
}

it.each<[string, Fields[], string[]]>([
  ['a cluster without any security', [1, 2].map(() => ({ client: PLAIN, peer: PLAIN })), []],
  ['a standby that is stricter than the voters', [{ client: TLS }, { role: 'standby' }], []],
  [
    'a first machine with an https URL beside its plain one',
    [{ client: PLAIN }, { client: { ...PLAIN, hasTls: true } }],
    [],
  ],
  [
    "an intermediate of the voters' CA",
    [{}, { role: 'reader', client: { ...MUTUAL, caKeys: ['other'], caSubjects: ['below'] } }],
    [],
  ],
  [
    "another CA with the name of the voters'",
    [{}, { role: 'reader', client: { ...MUTUAL, caKeys: ['other'] } }],
    ['n2 admits-more'],
  ],
  [
    'peers that each allow only the other',
    [
      { peer: { ...MUTUAL, allowedCns: ['n2'], ownNames: ['n1'] } },
      { peer: { ...MUTUAL, allowedCns: ['n1'], ownNames: ['n2'] } },
    ],
    [],
  ],
  [
    'a voter without the secret',
    [{ peer: PLAIN, ...reporting({ hasSecret: true }) }, { peer: PLAIN }],
    ['n2 admits-more'],
  ],
  ['a voter without the secret, but with verified peers', [reporting({ hasSecret: true }), {}], []],
  [
    'a standby without the backup key',
    [reporting({ encryptsBackups: true }), { role: 'standby', ...reporting({ encryptsBackups: false }) }],
    ['n2 lacks-backup-flags'],
  ],
  [
    'a standby with another backup key',
    [reporting({ backupKeyId: 'a' }), { role: 'standby', ...reporting({ backupKeyId: 'b' }) }],
    ['n2 other-backup-key'],
  ],
  [
    'a standby with a new backup key that one voter has so far',
    [
      reporting({ backupKeyId: 'a' }),
      reporting({ backupKeyId: 'b' }),
      { role: 'standby', ...reporting({ backupKeyId: 'b' }) },
    ],
    [],
  ],
  ['a voter that does not report its backup key', [{}, { role: 'standby', ...reporting({ backupKeyId: 'b' }) }], []],
])('the review of %s finds the right problems', (_title, machines, expected) => {
  expect(review(machines).problems.map(({ machine, code }) => `${machine} ${code}`)).toEqual(expected);
});

it('names a few of many standbys with one mistake, and counts the rest', () => {
  const { problems } = review([{}, ...Array.from({ length: 100 }, (): Fields => ({ role: 'standby', peer: PLAIN }))]);
  expect(problems).toHaveLength(6);
  expect(problems[0]?.remedy).toContain('--listen-peer-urls');
  expect(problems[5]).toMatchObject({ severity: 'critical', text: expect.stringContaining('95 more standbys') });
});

it.each<[string, Fields[], boolean]>([
  ['open to anyone. Login: off. Clients: TLS. Peers: mutual TLS.', [{ client: TLS }], false],
  ['partly open. Login: required. Clients: TLS. Peers: no TLS.', [{ client: TLS, peer: PLAIN }], true],
  [
    'closed. Login: required. Clients: TLS. Peers: mutual TLS. Backups: not encrypted.',
    [{ client: TLS, ...reporting({ encryptsBackups: false }) }],
    true,
  ],
  [
    'unknown. Login: off. Clients: mutual TLS. Peers: mutual TLS. Not checked: 1 machine.',
    [{}, { report: undefined }],
    false,
  ],
])('the status can say "%s"', (expected, machines, requiresLogin) => {
  expect(securityLine(review(machines, requiresLogin).summary)).toBe(`Security: ${expected}`);
});

it('advises a copy of the folder, and no restart, to a machine whose folder has another CA', () => {
  const machines = [{}, { peer: { ...MUTUAL, caKeys: ['key', 'former'] } }];
  const remedies = [false, true].map((hasFolder) => review(machines, true, hasFolder).problems[0]?.remedy);
  expect(remedies).toEqual([expect.stringMatching(/^Restart it/), expect.stringMatching(/^Copy the current/)]);
});
