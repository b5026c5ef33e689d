import { inspect, isDeepStrictEqual } from 'node:util';

const show = (value: unknown): string => inspect(value, { breakLength: Infinity, depth: 4 });

/** Throws `message` unless `isTrue`. */
export function expectThat(isTrue: boolean, message: string): void {
  if (!isTrue) throw new Error(message);
}

/** Throws unless the values are deeply equal. */
export function expectEqual(what: string, actual: unknown, expected: unknown): void {
  expectThat(isDeepStrictEqual(actual, expected), `Expected ${what} to be ${show(expected)}, but got ${show(actual)}.`);
}

/** Throws unless `actual` has the fields of `expected`. */
export function expectFields<Value extends object>(what: string, actual: Value, expected: Partial<Value>): void {
  const fields = Object.keys(expected).map((name): [string, unknown] => [name, Reflect.get(actual, name)]);
  expectEqual(what, Object.fromEntries(fields), expected);
}

/** The error of a command. */
export class Refusal extends Error {
  /** Such as `NO_SEATS`, or `NOT_COVERED/COUNT` with the reason. */
  readonly code: string;

  constructor(command: string, code: string, message = '') {
    super(`The command "${command}" failed with ${code}: ${message}`);
    this.code = code;
  }
}

/** Throws unless the call fails with this code, or one of these. `when` names the case for the report. */
export async function expectError(
  call: Promise<unknown>,
  codes: string | readonly string[],
  when = '',
): Promise<Refusal> {
  const expected = [codes].flat();
  const wanted = `Expected the error ${expected.join(' or ')}${when && ` for ${when}`}`;
  const error = await call.then(
    () => new Error('The call succeeded.'),
    (error: unknown) => error,
  );
  if (error instanceof Refusal && expected.includes(error.code)) return error;
  throw new Error(`${wanted}. ${error instanceof Error ? error.message : show(error)}`);
}

/** Throws unless the call fails with this code, and with a message that has this text. */
export async function expectFailure(call: Promise<unknown>, code: string, text: string): Promise<Refusal> {
  const refusal = await expectError(call, code);
  const { message } = refusal;
  expectThat(message.includes(text), `Expected the message to have "${text}".\n${message.replaceAll('. ', '.\n')}`);
  return refusal;
}
