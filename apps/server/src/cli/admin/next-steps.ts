import { plain, print } from '@lic/common/src/output/print.ts';
import { nextStepSchema, stepLines } from '@lic/protocol/internal';

type Result = Readonly<Record<string, unknown>>;

/** The next steps in the result of a repair or a rejoin, as lines. */
export function nextStepLines(result: Result, title?: string): readonly string[] {
  const steps = nextStepSchema.array().safeParse(result['nextSteps']).data ?? [];
  return stepLines(steps, title).map((line) => plain(line));
}

/** Prints {@link nextStepLines}. */
export function printNextSteps(result: Result): void {
  for (const line of nextStepLines(result)) print(line);
}
