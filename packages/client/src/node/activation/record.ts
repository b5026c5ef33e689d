import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';

/** The service's answer to an activation or a refresh (docs/reference/activation.md, Records). */
export interface ActivationRecord {
  readonly license: string;
  readonly licenseId: string;
  readonly keyId: string;
  readonly hostId: string;
  readonly licensee: string;
  readonly token: string;
  readonly issuedAtMs: number;
  readonly refreshAtMs: number;
  readonly urgentAtMs: number;
  readonly paidUntilMs?: number | undefined;
  readonly fileEndsAtMs?: number | undefined;
}

/** The maximum size of the service's answer, and so of a record's file. */
export const answerBytesMax = 4 * 1024 * 1024;
export const tokenCharsMax = 1024;

export const pathOf = (record: ActivationRecord & { readonly directory: string }, suffix: 'json' | 'lic'): string =>
  join(record.directory, `activated-${record.licenseId}.${record.keyId}.${suffix}`);

export const isText = (value: unknown): value is string => typeof value === 'string';
/** Whether a field is safe to use in a file's name. */
export const isName = (value: unknown): value is string => isText(value) && /^[\w.-]{1,128}$/.test(value);
export const isEnd = (value: unknown): value is number | undefined =>
  value === undefined || Number.isSafeInteger(value);
export const isToken = (value: unknown): value is string =>
  isText(value) && value !== '' && value.length <= tokenCharsMax;

const fieldChecks: Record<keyof ActivationRecord, (value: unknown) => boolean> = {
  license: isText,
  licenseId: isName,
  keyId: isName,
  hostId: isText,
  licensee: isText,
  token: isToken,
  issuedAtMs: Number.isSafeInteger,
  refreshAtMs: Number.isSafeInteger,
  urgentAtMs: Number.isSafeInteger,
  paidUntilMs: isEnd,
  fileEndsAtMs: isEnd,
};

/** Returns the fields of a JSON object, and none for any other text. */
export function fieldsIn(text: string): Readonly<Record<string, unknown>> {
  try {
    return Object(JSON.parse(text)) as Record<string, unknown>;
  } catch {
    return {};
  }
}

/** Whether two licenses have the same features, apart from the dates that each refresh moves. */
export function haveSameFeatures(one: ActivationRecord, other: ActivationRecord): boolean {
  const undated = ({ license }: ActivationRecord): readonly object[] =>
    [fieldsIn(license)['features']]
      .flat()
      .map((feature) => ({ ...(Object(feature) as object), startsAt: 0, expiresAt: 0 }));
  return isDeepStrictEqual(undated(one), undated(other));
}

/** Returns the known fields of a record, or undefined if the text is no record. */
export function parseRecord(text: string): ActivationRecord | undefined {
  const fields = fieldsIn(text);
  const known = Object.fromEntries(Object.keys(fieldChecks).map((name) => [name, fields[name] ?? undefined]));
  const isValid = Object.entries(fieldChecks).every(([name, check]) => check(known[name]));
  return isValid ? (known as unknown as ActivationRecord) : undefined;
}
