import { LicError } from '@lic/interfaces';
import * as z from 'zod';
import { type MachineEntry, machineEntrySchema } from '../journal/entries.ts';
import type { Secret } from '../lifecycle/secret.ts';

/**
 * The content of a token. It has the machine's whole line, so that an office which has lost the line can record it
 * again.
 */
export interface Claim {
  /** The key of the sale's entry. After a restore, the customer's name may belong to another sale. */
  readonly sale: string;
  /** The last day of the file that came with the token. */
  readonly fileUntil: string;
  readonly machine: MachineEntry;
}

/**
 * The machine's fields in a token, in order. A token has only the values, to stay within its 1024 characters. Products
 * keep tokens, so only append to this list.
 */
const fields = [
  'at',
  'customer',
  'id',
  'place',
  'sinceMs',
  'name',
  'hostId',
  'licenseId',
  'days',
  'wholeUntil',
] as const;
const valuesSchema = z.tuple([z.string(), z.iso.date()], z.unknown());

/** The token that a machine refreshes with. */
export function tokenOf({ sale, fileUntil, machine }: Claim, secret: Secret): string {
  return secret.seal([sale, fileUntil, ...fields.map((field) => machine[field])]);
}

/** Verifies and decodes a token. Throws `LICENSE_KEY_UNKNOWN` unless this office has made the token. */
export function claimOf(token: string, secret: Secret): Claim {
  const { data } = valuesSchema.safeParse(secret.unseal(token));
  if (data === undefined) throw unknownToken();
  const [sale, fileUntil, ...values] = data;
  const machine = Object.fromEntries(fields.map((field, at) => [field, values[at] ?? undefined]));
  return { sale, fileUntil, machine: machineEntrySchema.parse({ type: 'machine', ...machine }) };
}

/** The error for a token of another office, or of a sale that this one has lost. */
export function unknownToken(): LicError {
  return new LicError(
    'LICENSE_KEY_UNKNOWN',
    'The vendor does not recognize this activation. Activate again with the license key, or contact the vendor.',
  );
}
