import { expect, it } from 'vitest';
import { parseActionFields } from './field-checks.ts';

it('reads the fields of a recorded action', () => {
  const fields = { server: 's1', count: 2, on: true, names: ['ann'] };
  expect(parseActionFields(JSON.stringify(fields))).toEqual(fields);
});

it.each([undefined, '{', '["ann"]', '{"server":{}}'])('finds no fields of an action in %j', (text) => {
  expect(parseActionFields(text)).toBeUndefined();
});
