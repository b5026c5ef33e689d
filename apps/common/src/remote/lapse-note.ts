import { isLicError, LicError } from '@lic/interfaces';
import * as z from 'zod';
import { plain, printError } from '../output/print.ts';

const answerSchema = z.object({ lapse: z.object({ reason: z.string(), renewUrl: z.string().optional() }) });

/** What the vendor's service has said last. A command may ask it several times. */
let hasLapsed = false;

/** Tells the administrator once if this record of the vendor's service, in JSON, says that the sale has ended. */
export function noteLapse(answer: string): void {
  const lapse = answerSchema.safeParse(JSON.parse(answer)).data?.lapse;
  const wasKnown = hasLapsed;
  hasLapsed = lapse !== undefined;
  if (lapse === undefined || wasKnown) return;
  printError(plain(`${lapse.reason} Products cannot check out seats.`));
  if (lapse.renewUrl !== undefined) printError(plain(`Renew at ${lapse.renewUrl}`));
}

/** Throws the error of a connection. After a lapse, a refusal must not blame the key that the service has just accepted. */
export function throwWithLapse(error: unknown): never {
  if (!hasLapsed || !isLicError(error, 'ACCESS_REFUSED')) throw error;
  const message =
    'The subscription for these hosted seats has ended, and the vendor no longer provides reports for them.';
  throw new LicError('SALE_ENDED', message, { cause: error });
}
