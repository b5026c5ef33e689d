import * as z from 'zod';
import { plain, printError } from '../output/print.ts';

const answerSchema = z.object({ lapse: z.object({ reason: z.string(), renewUrl: z.string().optional() }) });

/** A command may ask the vendor's service several times. */
let isPrinted = false;

/** Tells the administrator once if this record of the vendor's service, in JSON, says that the sale has ended. */
export function noteLapse(answer: string): void {
  const lapse = answerSchema.safeParse(JSON.parse(answer)).data?.lapse;
  if (lapse === undefined || isPrinted) return;
  isPrinted = true;
  printError(plain(`${lapse.reason} Products get no seat. Reports stay readable until the vendor closes them.`));
  if (lapse.renewUrl !== undefined) printError(plain(`Renew at ${lapse.renewUrl}`));
}
