import type { ActionFields } from '../contract/action-fields.ts';
import { adminNamePattern } from '../contract/admin-roles.ts';
import { ledgerLimits } from '../contract/limits.ts';

// These checks are written by hand, for speed: every checkout passes them on every server.

/** Whether a value of a command is a `T`. */
export type Check<T> = (value: unknown) => value is T;
/** The checks of an object, by field name. Fields without a check are ignored. */
export type Fields = Readonly<Record<string, Check<unknown>>>;
/** The type of an object that passes the checks. */
export type Checked<F extends Fields> = {
  readonly [K in keyof F as undefined extends CheckedBy<F[K]> ? never : K]: CheckedBy<F[K]>;
} & {
  readonly [K in keyof F as undefined extends CheckedBy<F[K]> ? K : never]?: Exclude<CheckedBy<F[K]>, undefined>;
};
type CheckedBy<C> = C extends Check<infer T> ? T : never;

/** This pattern is a module constant, because inside a function the bundler would create a new RegExp for each call. */
const loneSurrogate = /\p{Cs}/u;

/** A whole number from 1. */
export const countable = check<number>((value) => Number.isSafeInteger(value) && (value as number) >= 1);
/** A whole number from 0. */
export const epoch = check<number>((value) => Number.isSafeInteger(value) && (value as number) >= 0);
export const ms = check<number>((value) => typeof value === 'number' && value >= 0 && value <= Number.MAX_SAFE_INTEGER);
export const number = check<number>((value) => Number.isFinite(value));
export const boolean = check<boolean>((value) => typeof value === 'boolean');
/** 128 random bits in base64url. */
export const id = check<string>((value) => typeof value === 'string' && /^[A-Za-z0-9_-]{22}$/.test(value));
/** SHA-256 in hexadecimal digits. */
export const hash = check<string>((value) => typeof value === 'string' && /^[0-9a-f]{64}$/.test(value));
/** A user, host, feature, version or the id of a record. */
export const name = text(ledgerLimits.nameCharsMax);

/** A text of at least one character. */
export function nonEmpty(charsMax: number): Check<string> {
  const isText = text(charsMax);
  return check((value) => isText(value) && value !== '');
}

/** An administrator's name: no spaces, so that it can't be taken for the `admin.token` of a server. */
export const adminName = check<string>((value) => typeof value === 'string' && adminNamePattern.test(value));

/** Whether the ledger takes this as the fields of an administrative action. */
export function isActionFields(fields: unknown): fields is ActionFields {
  if (!isObject(fields) || Array.isArray(fields)) return false;
  const note = text(ledgerLimits.noteCharsMax);
  const checks = [note, epoch, boolean, list(note, ledgerLimits.actionItemsMax)];
  const entries = Object.entries(fields);
  return (
    entries.length <= ledgerLimits.actionFieldsMax &&
    entries.every(([key, value]) => name(key) && checks.some((passes) => passes(value)))
  );
}

/** Parses the `text` of an `act` record. Undefined if there is none, or if it was damaged. */
export function parseActionFields(text: string | undefined): ActionFields | undefined {
  try {
    const fields: unknown = JSON.parse(text ?? 'null');
    return isActionFields(fields) ? fields : undefined;
  } catch {
    return undefined;
  }
}

/**
 * Accepts a string without lone surrogates. A lone surrogate has no UTF-8 encoding, so a state that holds one could not
 * be restored from a snapshot.
 */
export function text(charsMax: number): Check<string> {
  return check((value) => typeof value === 'string' && value.length <= charsMax && !loneSurrogate.test(value));
}

export function list<T>(item: Check<T>, lengthMax: number): Check<readonly T[]> {
  return check((value) => Array.isArray(value) && value.length <= lengthMax && value.every((one) => item(one)));
}

export function object<F extends Fields>(fields: F): Check<Checked<F>> {
  const find = findBad(fields);
  return check((value) => isObject(value) && find(value) === undefined);
}

export function optional<T>(of: Check<T>): Check<T | undefined> {
  return check((value) => value === undefined || of(value));
}

export function check<T>(passes: (value: unknown) => boolean): Check<T> {
  return passes as Check<T>;
}

export function isObject(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/** Returns a function that names the first field that does not pass its check. */
export function findBad(fields: Fields): (value: Readonly<Record<string, unknown>>) => string | undefined {
  const checks = Object.entries(fields);
  const byField = new Map(checks.map(([field, passes]) => [field, { passes, isRequired: !passes(undefined) }]));
  const required = [...byField.values()].filter(({ isRequired }) => isRequired).length;
  // Iterates over the fields that are present. Most optional fields are absent, and looking each up would be slower.
  const isValid = (value: Readonly<Record<string, unknown>>): boolean => {
    let missing = required;
    for (const field in value) {
      const known = byField.get(field);
      if (known?.passes(value[field]) === false) return false;
      if (known?.isRequired === true) missing--;
    }
    return missing === 0;
  };
  return (value) => (isValid(value) ? undefined : checks.find(([field, passes]) => !passes(value[field]))?.[0]);
}
