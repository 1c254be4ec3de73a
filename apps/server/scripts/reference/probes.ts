/** The generated part of docs/reference/probes.md, from the table of conditions. */
import { listConditions, type Probe } from '@understudy/protocol/internal';
import { blocks, code, paragraph, sentence, series } from './markdown.js';

const PROBES: Record<Probe, string> = {
  health: '`/health`',
  serializable: '`/health?serializable=true`',
  grpc: 'the gRPC check',
  reader: '`/readyz/reader`',
};

export function conditions(): string {
  const link = (problem: string): string => `[${code(problem)}](problems.md#${problem.toLowerCase()})`;
  return blocks(
    ...listConditions().flatMap(({ code: name, meaning, blocks: blocked, check, probes, problems }) => {
      const failing = [...(check ? [`\`/readyz\` (check ${code(check)})`] : []), ...probes.map((one) => PROBES[one])];
      return [
        `### ${code(name)}`,
        paragraph(
          sentence(meaning),
          blocked && `This blocks ${blocked}.`,
          `The machine fails ${series(failing)}.`,
          problems && `The status reports ${problems.map(link).join(' or ')}.`,
        ),
      ];
    }),
  );
}
