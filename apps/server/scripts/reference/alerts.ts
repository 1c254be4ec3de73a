/** The generated part of docs/reference/alerts.md, from the rules for Prometheus. */
import { readFileSync } from 'node:fs';
import { parse } from 'yaml';
import { blocks, code, paragraph, sentence } from './markdown.js';

const RULES = new URL('../../../../deploy/prometheus/alerts.yml', import.meta.url);

interface Rule {
  readonly alert: string;
  readonly for?: string;
  readonly labels: { readonly severity: string };
  readonly annotations: { readonly description?: string; readonly action?: string };
}

export function alerts(): string {
  const { groups } = parse(readFileSync(RULES, 'utf8')) as { groups: { rules: Rule[] }[] };
  const rules = groups.flatMap((group) => group.rules);
  const severities = [...new Set(rules.map(({ labels }) => labels.severity))];
  return blocks(
    ...severities.flatMap((severity) => [
      `## Severity ${code(severity)}`,
      ...rules.filter(({ labels }) => labels.severity === severity).map(describeRule),
    ]),
  );
}

function describeRule({ alert, for: delay, annotations: { description, action } }: Rule): string {
  if (!description || !action) throw new Error(`${alert} needs the annotations description and action`);
  return blocks(
    `### ${code(alert)}`,
    paragraph(sentence(description), delay && `The alert fires after ${code(delay)}.`),
    paragraph(sentence(action)),
  );
}
