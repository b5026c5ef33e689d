/** The suites' own assertions, which work under any test runner. */
export interface Expectation {
  /** Equality by `Object.is`. */
  toBe(expected: unknown): void;
  /** Deep equality. A property that is `undefined` counts as absent. */
  toEqual(expected: unknown): void;
  toMatch(expected: RegExp): void;
  toContain(expected: string): void;
  toBeUndefined(): void;
  toBeDefined(): void;
  toBeGreaterThanOrEqual(expected: number): void;
  toBeLessThanOrEqual(expected: number): void;
}

/** Begins an assertion about `actual`. */
export function expect(actual: unknown): Expectation {
  const check = (isMet: boolean, relation: string, expected: unknown): void => {
    if (!isMet) throw new ExpectationError(`expected ${show(actual)} ${relation} ${show(expected)}`, actual, expected);
  };
  return {
    toBe: (expected) => check(Object.is(actual, expected), 'to be', expected),
    toEqual: (expected) => check(isAlike(actual, expected), 'to equal', expected),
    toMatch: (expected) => check(typeof actual === 'string' && expected.test(actual), 'to match', String(expected)),
    toContain: (expected) => check(typeof actual === 'string' && actual.includes(expected), 'to contain', expected),
    toBeUndefined: () => check(actual === undefined, 'to be', undefined),
    toBeDefined: () => check(actual !== undefined, 'not to be', undefined),
    toBeGreaterThanOrEqual: (expected) => check(Number(actual) >= expected, 'to be at least', expected),
    toBeLessThanOrEqual: (expected) => check(Number(actual) <= expected, 'to be at most', expected),
  };
}

/** The number of stack frames to skip between a case and the error: the assertion and its check. */
const ownFrames = 2;

class ExpectationError extends Error {
  readonly actual: unknown;
  readonly expected: unknown;

  constructor(message: string, actual: unknown, expected: unknown) {
    super(message);
    this.name = 'ExpectationError';
    this.actual = actual;
    this.expected = expected;
    const lines = this.stack?.split('\n') ?? [];
    const first = lines.findIndex((line) => /^\s+at /.test(line));
    if (first >= 0) this.stack = [...lines.slice(0, first), ...lines.slice(first + ownFrames)].join('\n');
  }
}

function isAlike(one: unknown, other: unknown): boolean {
  if (Object.is(one, other)) return true;
  if (typeof one !== 'object' || typeof other !== 'object' || one === null || other === null) return false;
  if (Array.isArray(one) !== Array.isArray(other) || one instanceof Uint8Array !== other instanceof Uint8Array) {
    return false;
  }
  const [left, right] = [new Map(Object.entries(one)), new Map(Object.entries(other))];
  return [...new Set([...left.keys(), ...right.keys()])].every((key) => isAlike(left.get(key), right.get(key)));
}

/** Formats a value, shortened for one line of a failure message. */
function show(value: unknown): string {
  const text = JSON.stringify(value, (_key, part: unknown) => {
    if (part instanceof Uint8Array) return `${part.length} bytes: ${part.subarray(0, 32).join(' ')}`;
    if (part instanceof Error) return String(part);
    return part === undefined || typeof part === 'bigint' ? String(part) : part;
  });
  return text.length <= 400 ? text : `${text.slice(0, 400)}…`;
}
