import { parseJson, type Terms } from '@lic/core';
import { inWords, licenseLimits, licenseServerSchema, schemaProblems } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import * as z from 'zod';

/** Terms whose servers may lack keys and addresses, which `lic triad` adds. The signing checks the rest. */
const draftSchema = z.looseObject({
  servers: z
    .array(z.looseObject(licenseServerSchema.pick({ rank: true, name: true }).shape))
    .min(1, 'there are no servers to run. A product opens a standalone license directly, with openLicense')
    .max(licenseLimits.serversMax),
});

/** The output of `termsDraft`. */
export type TermsDraft = Omit<Terms, 'servers'> & {
  readonly servers: readonly { readonly rank: number; readonly name: string }[];
};

/** Parses JSON as strictly as a license file. */
export function parseJsonText(text: string): unknown {
  return parseJson(text, licenseLimits);
}

/** Checks the part of terms that `lic triad` needs. Throws `LICENSE_INVALID`. */
export function termsDraft(source: unknown, path: string): TermsDraft {
  let value = source;
  try {
    if (typeof source === 'string') value = parseJsonText(source);
  } catch (error) {
    throw new LicError('LICENSE_INVALID', `The terms file ${path} is not valid JSON: ${errorMessage(error)}`, {
      cause: error,
    });
  }
  const result = draftSchema.safeParse(value, inWords);
  if (result.success) return result.data as unknown as TermsDraft;
  const lines = schemaProblems(result.error).map((line) => `\n  ${line}`);
  throw new LicError('LICENSE_INVALID', `The terms file ${path} is invalid:${lines.join('')}`);
}
