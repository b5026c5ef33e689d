import * as z from 'zod';
import { canonicalize } from '../json/canonicalize.ts';
import { licenseLimits, licenseSchema, licenseServerSchema, versionSchema } from '../license/license.ts';
import { periodEndMs } from '../license/period.ts';
import { licenseFilesMax } from '../license/verify-license-set.ts';
import { allSteps } from '../steps/all-steps.ts';

/** Limits of a statement. */
export const statementLimits = {
  /** Size of the file in UTF-8. Two indented rows for each feature of the largest license fit. */
  bytesMax: 8_388_608,
  /** The maximum number of rows in each list. A change of license may replace all features within a month. */
  rowsMax: 20_000,
} as const;

/** Why the figures of a statement may be too low. The codes are stable. */
export const incompleteReasons = {
  MONTH_NOT_OVER: 'The month has not ended yet.',
  RECORDS_DELETED: 'Usage records needed for this month were deleted.',
  RECORDS_DAMAGED: 'Usage records needed for this month are corrupted, changed or missing.',
} as const;

/** Matches a month such as `2026-11`. */
export const monthPattern = /^[2-9]\d{3}-(?:0[1-9]|1[0-2])$/;

/** The start of a month such as `2026-11` and the start of the next, in UTC milliseconds. */
export function monthSpan(month: string): { readonly fromMs: number; readonly toMs: number } {
  const fromMs = Date.parse(month);
  return { fromMs, toMs: periodEndMs('month', fromMs) };
}

/**
 * The schema of a statement: docs/reference/statement.md. It is a function, so that bundlers can drop it from
 * products.
 */
export function statementSchema() {
  const instant = z.iso.datetime({ precision: 3 });
  const hash = z.string().regex(/^[0-9a-f]{64}$/, 'expected 64 lower-case hexadecimal digits');
  const count = z.int().min(0);
  const hours = z.number().min(0);
  const licenseId = z.string().min(1).max(licenseLimits.textCharsMax);
  const position = z.strictObject({ record: count, hash });
  const pool = { feature: licenseSchema.shape.vendor, version: versionSchema };
  const rows = <Shape extends z.ZodRawShape>(shape: Shape) =>
    z.array(z.strictObject(shape)).max(statementLimits.rowsMax);
  return z.strictObject({
    /** The version of the file format. */
    licStatement: z.literal(1, 'expected 1, as in a file written by "lic statement"'),
    /** The month in UTC, such as `2026-11`. */
    month: z.string().regex(monthPattern, 'expected a month such as 2026-11'),
    /** The start of the time that the figures cover. It lies within the month if the usage record begins there. */
    from: instant,
    /** The end of the time that the figures cover. */
    to: instant,
    /** The reasons why the figures may be too low. The list is usually empty. */
    incomplete: z.array(z.enum(['MONTH_NOT_OVER', 'RECORDS_DELETED', 'RECORDS_DAMAGED'])).max(3),
    /** The peak and the seat hours of each feature and version, and their parts above the licensed count. */
    seats: rows({ ...pool, peak: count, seatHours: hours, overdraftPeak: count, overdraftHours: hours }),
    /** The used units of each metered feature and version, and their part above the licensed count. */
    units: rows({ ...pool, used: z.int(), overdraft: z.int() }),
    /** The number of recoveries and restores in the month. */
    recoveries: count,
    /** All recoveries in the usage record, of any month. Use between `lastUseAt` and `at` may be lost. */
    recoveryLog: rows({ at: instant, lastUseAt: instant.nullable() }),
    /** How often each kind of incident was recorded in the month. */
    incidents: rows({
      code: z
        .string()
        .regex(/^[A-Z][A-Z0-9_]{0,63}$/, 'expected a code of up to 64 uppercase letters, digits or underscores'),
      times: count,
    }),
    /** Each set of licenses that was active in the month. */
    licenses: rows({ hash, ids: z.array(licenseId).min(1).max(licenseFilesMax) }).min(1),
    /** The number and hash of the last usage record before the month. */
    after: position,
    /** The number and hash of the last usage record of the month. */
    head: position,
    /** The triad's instance at `signedAt`. A recovery or restore begins a new instance. */
    instance: z.string().regex(/^[\w-]{1,64}$/, 'expected 1 to 64 letters, digits, hyphens or underscores'),
    /** When the statement was signed. */
    signedAt: instant,
    /** The public identity key of the server that signed. */
    key: licenseServerSchema.shape.key,
    /** The server's Ed25519 signature in base64url, which covers all other fields. */
    signature: z.string().regex(/^[\w-]{86}$/, 'expected 86 characters of base64url'),
  });
}

/** A usage statement: one month's totals without names of users or hosts, signed by a server. */
export type Statement = z.infer<ReturnType<typeof statementSchema>>;

/** The bytes that a statement's signature covers: `lic statement`, a line feed, and the other fields in RFC 8785. */
export function statementSignedBytes(statement: Omit<Statement, 'signature'>): Uint8Array {
  return allSteps(signedBytesInSteps(statement));
}

/** The steps of {@link statementSignedBytes}, one for each row, since a large license has thousands. */
export function* signedBytesInSteps(statement: Omit<Statement, 'signature'>): Generator<void, Uint8Array> {
  const fields = Object.entries<unknown>(statement).filter(([name]) => name !== 'signature');
  const members: string[] = [];
  for (const [name, value] of fields.sort(([a], [b]) => (a < b ? -1 : 1))) {
    const text = Array.isArray(value) ? yield* canonicalRows(value) : canonicalize(value);
    members.push(`${canonicalize(name)}:${text}`);
  }
  return new TextEncoder().encode(`lic statement\n{${members.join(',')}}`);
}

function* canonicalRows(rows: readonly unknown[]): Generator<void, string> {
  const texts: string[] = [];
  for (const row of rows) {
    texts.push(canonicalize(row));
    yield;
  }
  return `[${texts.join(',')}]`;
}

/** The text of a statement's file. */
export function formatStatement(statement: Statement): string {
  return `${JSON.stringify(statement, null, 2)}\n`;
}
