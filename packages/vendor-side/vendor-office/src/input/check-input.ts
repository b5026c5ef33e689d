import { inWords, schemaProblems } from '@lic/core/internal';
import type { ErrorCode } from '@lic/interfaces';
import * as z from 'zod';
import { refusal } from '../causes/cause.ts';
import type { FieldProblem } from '../causes/fields.ts';

/** The longest line of an error message. It has room for the list of an order's keys. */
const lineCharsMax = 400;
const problemsMax = 10;

/**
 * Checks a value against its schema. The error names the fields; it quotes the input only shortened, and with control
 * characters made visible.
 */
export function checkInput<Schema extends z.ZodType>(
  schema: Schema,
  value: unknown,
  { code, subject }: { readonly code: ErrorCode; readonly subject: string },
): z.output<Schema> {
  const result = schema.safeParse(value, { ...inWords, reportInput: true });
  if (result.success) return result.data;
  const problems = result.error.issues.slice(0, problemsMax).map(problemOf);
  throw refusal({ code: 'invalidFields', subject, problems }, code);
}

function problemOf(issue: z.core.$ZodIssue): FieldProblem {
  const lineOf = (one: z.core.$ZodIssue): string =>
    schemaProblems(new z.ZodError([one]))
      .join()
      .slice(0, lineCharsMax);
  const path = issue.path.map((step) => String(step).slice(0, lineCharsMax));
  return { path, problem: lineOf({ ...issue, path: [] }), line: lineOf(issue) };
}
