import { expect, it } from 'vitest';
import { parseJson } from './body.ts';

const body = '{"licensee":"Müller AG"}';

it.each([
  ['UTF-8', Buffer.from(body)],
  ['UTF-8 with a mark', Buffer.from(`\uFEFF${body}`)],
  ['UTF-16 with a mark', Buffer.from(`\uFEFF${body}`, 'utf16le')],
])('parses a request in %s', (_, bytes) => {
  expect(parseJson(bytes)).toEqual({ licensee: 'Müller AG' });
});

it.each([
  ['Windows-1252', Buffer.from(body, 'latin1')],
  ['truncated', Buffer.from(body.slice(0, -1))],
])('refuses a request with the cause "%s", and quotes nothing of it', (cause, bytes) => {
  const refusal = (message: unknown) => expect.objectContaining({ code: 'REQUEST_INVALID', message });
  expect(() => parseJson(bytes)).toThrow(refusal(expect.stringContaining(cause)));
  expect(() => parseJson(bytes)).toThrow(refusal(expect.not.stringContaining('licensee')));
});
