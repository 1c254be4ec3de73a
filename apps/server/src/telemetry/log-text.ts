/**
 * Names, zones and keys come from users. In the log they stay text: no character of theirs begins a line, moves the cursor
 * of a terminal, or changes the direction of what follows.
 */
import { prettyFactory } from 'pino-pretty';

/** Control characters, and those of Unicode that end a line or change its direction, as far as JSON leaves them raw. */
const RAW_IN_JSON = /[\u007f-\u009f\u061c\u200e\u200f\u2028-\u202e\u2066-\u2069]/g;
const CONTROL = /\p{Cc}/gu;
/** The lines of a stack stay lines. */
const CONTROL_IN_STACK = /(?!\n {4}at |\ncaused by: )\p{Cc}/gu;

/** Turns a line of pino into what is written. */
export type LineFormat = (json: string) => string;

export function jsonLine(json: string): string {
  return json.replace(RAW_IN_JSON, escaped);
}

export function prettyLines(colorize: boolean): LineFormat {
  const pretty = prettyFactory({
    colorize,
    singleLine: true,
    ignore: 'pid,hostname,node',
    translateTime: 'SYS:HH:MM:ss.l',
  });
  return (json) => pretty(JSON.parse(json, withoutControls)).replace(RAW_IN_JSON, escaped);
}

function withoutControls(field: string, value: unknown): unknown {
  if (typeof value !== 'string') return value;
  return value.replace(field === 'stack' ? CONTROL_IN_STACK : CONTROL, escaped).replace(RAW_IN_JSON, escaped);
}

function escaped(character: string): string {
  return character === '\n' ? '\\n' : `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`;
}
