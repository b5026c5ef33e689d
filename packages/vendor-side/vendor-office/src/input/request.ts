import { parseJson } from '@lic/core';
import { licenseFilesMax, licenseLimits, licenseSchema, licenseServerSchema } from '@lic/core/internal';
import { errorMessage, LicError } from '@lic/interfaces';
import { plain } from '@lic/runtime/internal/text';
import * as z from 'zod';
import { checkInput } from './check-input.ts';

/** The maximum size of a request in bytes (4 MiB), which leaves room for all licenses of a triad. */
export const requestBytesMax = 4 * 1024 * 1024;

/**
 * The Zod schema of a host id, which accepts only the forms that `lic identity` prints.
 *
 * A longer id could combine the facts of many machines and match each of them, which would defeat host binding.
 */
export const hostIdSchema = z
  .string()
  .max(licenseLimits.textCharsMax)
  .refine(
    (id) =>
      /^(?:machine|product|mac):[0-9a-f]{32}$/.test(id) ||
      /^host:(?!$)(?:m[0-9a-f]{16}\.)?(?:p[0-9a-f]{16}\.)?(?:c[0-9a-f]{16}\.){0,4}(?:d[0-9a-f]{16}\.){0,4}$/.test(
        `${id}.`,
      ),
    'expected a host id as printed by "lic identity"',
  );

const { name, address, key } = licenseServerSchema.shape;

/** A customer's request. It has facts about servers, and no terms. */
export const requestSchema = z.strictObject({
  /** The version of the request's format. */
  licRequest: z.literal(1, 'expected 1, as in a file written by "lic request"'),
  /** The servers to license, each with its address, identity key and, for host binding, its host id. */
  servers: z
    .array(z.strictObject({ name: name.optional(), address, key, hostId: hostIdSchema.optional() }))
    .min(1)
    .max(licenseLimits.serversMax),
  /** The licenses that the customer reports to be active. They are used only for warnings. */
  licenses: z.array(licenseSchema).max(licenseFilesMax).optional(),
});

/** A customer's request for a license, as `lic request` writes it: it identifies the servers, and has no terms. */
export type LicenseRequest = z.infer<typeof requestSchema>;
/** A server in a request. */
export type RequestedServer = LicenseRequest['servers'][number];

/**
 * Parses and validates the request that a customer has written with `lic request`.
 *
 * @param text The content of the request's file.
 * @param source The request's name in error messages, such as its file name.
 * @throws `REQUEST_INVALID` if the request is malformed or larger than {@link requestBytesMax}.
 */
export function parseRequest(text: string | Uint8Array, source?: string): LicenseRequest {
  const subject = source === undefined ? 'The request' : `The request ${plain(source)}`;
  let value: unknown;
  try {
    value = parseJson(text, { textBytesMax: requestBytesMax, depthMax: licenseLimits.depthMax });
  } catch (cause) {
    throw new LicError('REQUEST_INVALID', `${subject} can't be accepted: ${plain(errorMessage(cause))}`, { cause });
  }
  return checkInput(requestSchema, value, { code: 'REQUEST_INVALID', subject });
}

/**
 * Formats a request as the text of its file, which {@link parseRequest} reads.
 *
 * @throws `REQUEST_INVALID` if the request is malformed.
 */
export function formatRequest(request: LicenseRequest): string {
  const checked = checkInput(requestSchema, request, { code: 'REQUEST_INVALID', subject: 'The request' });
  const indented = `${JSON.stringify(checked, null, 2)}\n`;
  return Buffer.byteLength(indented) <= requestBytesMax ? indented : `${JSON.stringify(checked)}\n`;
}
