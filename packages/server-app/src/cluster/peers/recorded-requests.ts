// A client may repeat a request at a second instance, so both may have counted it. The ids in their usage records tell.

import { parseUsageLine } from '@lic/core/internal';
import * as z from 'zod';

/** An answer ends with the page that reaches one of these limits, so that it fits into a frame and comes quickly. */
const answerLimits = { requests: 2_000, pages: 16 } as const;

/** Asks for the requests from record `from` on. Those after `untilMs`, in license time, are not needed. */
export const requestsQuestionSchema = z.object({ from: z.int().min(1), untilMs: z.int() });
export type RequestsQuestion = z.infer<typeof requestsQuestionSchema>;

export const requestsAnswerSchema = z.object({
  /** The id of each request, and its units. Those of a refund are negative. */
  units: z.array(z.tuple([z.string().max(64), z.int()])),
  /** The number of consumptions from before ledger version 16, which have no id. */
  withoutId: z.int().min(0),
  /** The record at which the next question begins; null if the answer is complete. */
  next: z.int().min(1).nullable(),
});
export type RequestsAnswer = z.infer<typeof requestsAnswerSchema>;

/** Reads consecutive lines of a usage record. `records` is the number of its last one. */
export type ReadRecords = (from: number) => Promise<{ readonly records: number; readonly lines: readonly string[] }>;

export async function answerRequests(read: ReadRecords, { from, untilMs }: RequestsQuestion): Promise<RequestsAnswer> {
  const units: RequestsAnswer['units'] = [];
  let withoutId = 0;
  let next = from;
  for (let pages = 0; pages < answerLimits.pages && units.length < answerLimits.requests; pages++) {
    const { records, lines } = await read(next);
    const parsed = lines.flatMap((line) => parseUsageLine(line) ?? []);
    for (const record of parsed) {
      if (record.kind !== 'consumed' && record.kind !== 'unconsumed') continue;
      const { kind, request, count } = record;
      if (request !== undefined) units.push([request, kind === 'consumed' ? count : -count]);
      else if (kind === 'consumed') withoutId++;
    }
    next += lines.length;
    if (next > records || Date.parse(parsed.at(-1)?.at ?? '') > untilMs) return { units, withoutId, next: null };
  }
  return { units, withoutId, next };
}
