import { expect, it } from 'vitest';
import { isDatabase } from './open-storage.ts';

it('tells a database from a directory', () => {
  expect(isDatabase('postgres://db1,db2/seats')).toBe(true);
  expect(isDatabase('./seats')).toBe(false);
});

it.each(['', ' ', 'postgress://ann:sesame@db/seats', 'host=db password=sesame'])('refuses the place %j', (place) => {
  const refusal = expect.objectContaining({ code: 'USAGE', message: expect.not.stringContaining('sesame') });
  expect(() => isDatabase(place)).toThrow(refusal);
});

it.each([
  '$DATABASE_URL',
  `\${DB}`,
  '$(DB)',
  '"$DB"',
  '%DB%',
  '{{ db.url }}',
  '$HOME/seats',
  'DATABASE_URL',
  'undefined',
])('refuses the unexpanded variable %s, unless it is written as a path', (place) => {
  expect(() => isDatabase(place)).toThrow('an unexpanded variable');
  expect(isDatabase(`./${place}`)).toBe(false);
});
