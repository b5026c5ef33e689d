import { inWords, schemaProblems } from '@lic/core';
import { type ErrorCode, LicError, plain } from '@lic/interfaces';
import type * as z from 'zod';

/** The longest line of an error message. It has room for the list of an order's keys. */
const lineCharsMax = 400;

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
  const lines = schemaProblems(result.error).map((line) => `\n  ${plain(line.slice(0, lineCharsMax))}`);
  throw new LicError(code, `${subject} can't be accepted:${lines.join('')}`);
}
