// Ends a command with who will vote, on standard error. The leader is asked before the command, since the command may
// remove the only endpoint or move the leadership. A forecast that fails never fails the command.
import { type Client, ClientError, type WhatIf, type WhatIfResponse } from '@understudy/client';
import { withTimeout } from '@understudy/waiting';
import { type Io, lineWriter } from './io.js';
import { outcomeLines } from './output/timeline-report.js';
import { visible } from './output/visible-text.js';

/** A function if the cluster has to be asked first. */
export type Question = WhatIf | ((client: Client) => Promise<WhatIf>);

/** The most time that a forecast adds to a command. */
const FORECAST_MS = 1500;

type Forecast = WhatIfResponse | 'unsupported' | 'failed';

export async function withOutcome(
  { client, io }: { readonly client: Client; readonly io: Io },
  question: () => Question,
  command: () => Promise<void>,
): Promise<void> {
  const before = await forecast(client, question);
  await command();
  // The cluster may have become ready between the forecast and the command.
  const answer = before === 'failed' ? await forecast(client, () => ({})) : before;
  for (const line of linesOf(answer)) lineWriter(io.stderr)(visible(line));
}

async function forecast(client: Client, question: () => Question): Promise<Forecast> {
  const ask = async (): Promise<Forecast> => {
    const asked = question();
    const answer = await client.ladder.whatIf(typeof asked === 'function' ? await asked(client) : asked);
    return answer.refusal === '' ? answer : 'failed';
  };
  try {
    return await withTimeout(ask(), FORECAST_MS, () => 'failed' as const);
  } catch (error) {
    return error instanceof ClientError && error.code === 'UNIMPLEMENTED' ? 'unsupported' : 'failed';
  }
}

function linesOf(answer: Forecast): string[] {
  if (answer === 'unsupported') return [];
  if (answer === 'failed') return ['Outcome: The leader gave no forecast; see "ctl status".'];
  const [first = answer.summary, ...rest] = outcomeLines(answer);
  return [`Outcome: ${first}`, ...rest];
}
