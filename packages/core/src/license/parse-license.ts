import { isLicError } from '@lic/interfaces';
import type * as z from 'zod';
import { type JsonProblem, parseJson } from '../json/parse-json.ts';
import { withoutSchemaKey } from '../schema/schema-key.ts';
import { issuesOf, type LicenseIssue, licenseInvalid, show } from './checks/issues.ts';
import { placeholderIssues } from './checks/placeholders.ts';
import { licenseIssues, termsIssues } from './checks/terms-checks.ts';
import { type License, licenseLimits, licenseSchema, type Terms, termsSchema } from './license.ts';

const parseText = (what: 'license' | 'terms', text: string | Uint8Array): unknown => {
  try {
    return parseJson(text, { ...licenseLimits, isHandWritten: what === 'terms' });
  } catch (error) {
    if (!isLicError(error, 'JSON_INVALID')) throw error;
    const { line, column, path, expected, got } = error.details as unknown as JsonProblem;
    const problem = `not valid JSON at line ${line}, column ${column}`;
    throw licenseInvalid(what, [{ path, problem, expected, got }], error);
  }
};

const checkFields = <Schema extends z.ZodType>(
  what: 'license' | 'terms',
  schema: Schema,
  value: unknown,
): z.infer<Schema> => {
  const result = schema.safeParse(value);
  if (!result.success) throw licenseInvalid(what, issuesOf(result.error, schema, value));
  return result.data;
};

const refuse = (what: 'license' | 'terms', issues: readonly LicenseIssue[]): void => {
  if (issues.length > 0) throw licenseInvalid(what, issues);
};

const checkLicenseFields = (value: unknown): License => {
  // Check the format first. A later one has other keys, and reporting each of them as unknown would hide the actual
  // problem.
  const format = typeof value === 'object' && value !== null && 'lic' in value ? value.lic : 1;
  if (typeof format === 'number' && format !== 1) {
    const problem = 'a file format that this version of lic does not support';
    throw licenseInvalid('license', [{ path: 'lic', problem, expected: '1', got: show(format) }]);
  }
  return checkFields('license', licenseSchema, value);
};

/** Like {@link parseLicense}, for a license that is already parsed from JSON. */
export const checkLicense = (value: unknown): License => {
  const license = checkLicenseFields(value);
  refuse('license', licenseIssues(license));
  return license;
};

/**
 * Parses a license file and checks everything except the signature, which {@link verifyLicense} verifies.
 *
 * @param text The file as text, or its bytes (UTF-8).
 * @throws `LICENSE_INVALID`; `details.issues` lists the problems as `{ path, problem, expected, got }`.
 */
export const parseLicense = (text: string | Uint8Array): License => checkLicense(parseText('license', text));

/** Yields to other work. Long checks await it between their synchronous parts. */
export type Pause = () => Promise<void>;

/**
 * Like {@link parseLicense}, but with pauses. The first license that a process reads takes a good part of a second if
 * it has thousands of features.
 */
export const readLicense = async (text: string | Uint8Array, pause: Pause): Promise<License> => {
  const value = parseText('license', text);
  await pause();
  const license = checkLicenseFields(value);
  await pause();
  refuse('license', licenseIssues(license));
  await pause();
  return license;
};

/**
 * Reads terms: a license without `lic`, `id`, `issuedAt` and `signature`.
 *
 * @param source JSON text or its bytes, or a value from elsewhere (YAML, code). In a value, undefined properties count
 * as absent.
 * @throws `LICENSE_INVALID`, like {@link parseLicense}. Placeholders, which are texts that begin with `FILL IN`, are
 * invalid.
 */
export const parseTerms = (source: unknown): Terms => {
  const isText = typeof source === 'string' || source instanceof Uint8Array;
  const terms = checkFields('terms', termsSchema, withoutSchemaKey(isText ? parseText('terms', source) : source));
  refuse('terms', [...termsIssues(terms), ...placeholderIssues(terms)]);
  // A round trip through JSON drops undefined properties, which have no canonical form.
  return isText ? terms : (JSON.parse(JSON.stringify(terms)) as Terms);
};
