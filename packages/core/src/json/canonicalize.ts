import { LicError } from '@lic/interfaces';
import serialize from 'canonicalize';
import { formatPath } from './json-path.ts';

/** Maximum nesting of objects and arrays. It also stops the recursion on circular references. */
const depthMax = 512;

interface Problem {
  readonly problem: string;
  /** The path to the value, innermost step first. */
  readonly steps: (string | number)[];
}

/**
 * The first part of `value` that JSON can't express, or null. The `canonicalize` package would omit it or write it as
 * null.
 */
const problemIn = (value: unknown, depth: number): Problem | null => {
  switch (typeof value) {
    case 'boolean':
      return null;
    case 'string':
      return /\p{Surrogate}/u.test(value) ? { problem: 'text with a lone surrogate', steps: [] } : null;
    case 'number':
      return Number.isFinite(value) ? null : { problem: String(value), steps: [] };
    case 'object':
      break;
    default:
      return { problem: typeof value === 'undefined' ? 'undefined' : `a ${typeof value}`, steps: [] };
  }
  if (value === null) return null;
  if (depth === 0) return { problem: `nested deeper than ${depthMax} levels, or circular`, steps: [] };
  if (Array.isArray(value)) {
    for (let i = 0; i < value.length; i += 1) {
      const found = problemIn(value[i], depth - 1);
      if (found) return withStep(found, i);
    }
    return null;
  }
  const prototype: unknown = Object.getPrototypeOf(value);
  // Not `=== Object.prototype`, because plain objects of another realm have another prototype.
  if (prototype !== null && Object.getPrototypeOf(prototype) !== null) {
    return { problem: `an instance of ${value.constructor.name}`, steps: [] };
  }
  for (const key of Object.keys(value)) {
    const found = problemIn(key, 1) ?? problemIn((value as Record<string, unknown>)[key], depth - 1);
    if (found) return withStep(found, key);
  }
  return null;
};

const withStep = (found: Problem, step: string | number): Problem => {
  found.steps.push(step);
  return found;
};

/**
 * The canonical form of a JSON value (RFC 8785). Signatures and hashes are computed over its UTF-8 encoding.
 *
 * @throws `NOT_JSON` with the path of the first value that JSON can't express: undefined (also as a property),
 * functions, symbols, BigInt, NaN, Infinity, lone surrogates, class instances, circular references, nesting deeper than
 * 512 levels.
 */
export const canonicalize = (value: unknown): string => {
  const found = problemIn(value, depthMax);
  const text = found ? undefined : serialize(value);
  if (text !== undefined) return text;
  const problem = found?.problem ?? 'no JSON value';
  const path = formatPath(found?.steps.reverse() ?? []);
  throw new LicError('NOT_JSON', `Cannot serialize as JSON: ${path === '' ? 'the value' : path} is ${problem}.`, {
    details: { path, problem },
  });
};
