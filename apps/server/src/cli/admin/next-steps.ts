import { nextStepSchema, stepLines } from '@lic/protocol/internal';
import { plain, print } from '../../output/print.ts';

/** Prints the next steps in the result of a repair or a rejoin. Older servers send none. */
export function printNextSteps(result: Readonly<Record<string, unknown>>, printLine = print): void {
  const steps = nextStepSchema.array().safeParse(result['nextSteps']).data ?? [];
  for (const line of stepLines(steps)) printLine(plain(line));
}
