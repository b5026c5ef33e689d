import type { UsageLine } from './records.ts';

const isText = (value: unknown): boolean => value === undefined || typeof value === 'string';
const isNumber = (value: unknown): boolean => value === undefined || Number.isSafeInteger(value);

/**
 * Parses a line of the usage record. It does not check the hash.
 *
 * @returns Undefined if the line is not a record.
 */
export function parseUsageLine(text: string): UsageLine | undefined {
  // JSON may end with white space, but a record does not. If there is some, the line ends were converted.
  if (!text.endsWith('}')) return undefined;
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch {
    return undefined;
  }
  if (typeof value !== 'object' || value === null) return undefined;
  const record = value as Readonly<Record<string, unknown>>;
  // Read one by one, because a loop over a list of names would take longer than parsing the line.
  const { n, at, kind, hash, after, feature, version, user, host, grant, place, since, code, count, times, inUse } =
    record;
  const { via, label } = record;
  const isRecord =
    n !== undefined &&
    at !== undefined &&
    kind !== undefined &&
    hash !== undefined &&
    [n, count, times, inUse].every(isNumber) &&
    [at, kind, hash, after, feature, version, user, host, grant, place, since, code, via, label].every(isText);
  return isRecord ? (value as UsageLine) : undefined;
}
