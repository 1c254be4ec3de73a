/** The table of conditions, as the manual shows it. */
import { listConditions, type Probe } from '@understudy/protocol/internal';

const PROBES: Record<Probe, string> = {
  health: '`/health`',
  serializable: 'serializable',
  grpc: 'gRPC',
  reader: 'reader',
};

const HEAD = [
  'condition',
  'meaning',
  'blocks',
  '`/readyz` fails the check',
  ...Object.values(PROBES),
  '[problem](status.md#problems)',
];

export function conditionsTable(): string {
  const quoted = (name: string): string => `\`${name}\``;
  const rows = listConditions().map(({ code, meaning, blocks, check, probes, problems }) => [
    quoted(code),
    meaning,
    blocks,
    check && quoted(check),
    ...Object.keys(PROBES).map((name) => (probes.some((probe) => probe === name) ? 'fails' : '')),
    problems?.map(quoted).join(', '),
  ]);
  return [HEAD, HEAD.map(() => '---'), ...rows].map((cells) => `| ${cells.join(' | ')} |\n`).join('');
}
