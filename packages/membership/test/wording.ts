// How texts name the machines of `views.ts`, and results in one line.
import type { CheckResult, Plan } from '../src/index.js';

const hex = (id: number): string => id.toString(16).padStart(16, '0');

export const n = (id: number): string => `n${id} (${hex(id)})`;
export const s = (id: number): string => `standby s${id} (${hex(id)})`;

/** `ok`, or `reason: text`. */
export function verdict(result: CheckResult): string {
  return result.ok ? 'ok' : `${result.reason}: ${result.text}`;
}

/** The holds of one member as `reason: text`; with 0, those of standbys and of the whole plan. */
export function holdsOf({ holds }: Plan, id: number): string[] {
  return holds.filter(({ memberId }) => memberId === id).map(({ reason, text }) => `${reason}: ${text}`);
}

export function actionTexts({ actions }: Plan): string[] {
  return actions.map(({ text }) => text);
}
