import { LicError } from '@lic/interfaces';
import { expect, it } from 'vitest';
import { failureCause } from './failure-cause.ts';

it.each([
  ['a misspelt name', new ReferenceError('x is not defined'), 'unrelated'],
  ["a parser's error", new SyntaxError('Unexpected token'), 'contents'],
  ['a rejected value', Object.assign(new TypeError('Invalid URL'), { code: 'ERR_INVALID_URL' }), 'contents'],
  ['a directory in place of a file', new LicError('EISDIR', 'It is a directory.'), 'contents'],
])('finds the cause of %s', (_, error, cause) => {
  expect(failureCause(error)).toBe(cause);
});

it.each(['Unknown system error -116', 'UNKNOWN'])(
  'takes %s for a failure of the system only after a system call',
  (code) => {
    expect(failureCause(Object.assign(new Error(code), { code, syscall: 'read' }))).toBe('system');
    expect(failureCause(Object.assign(new Error(code), { code }))).toBe('contents');
  },
);
