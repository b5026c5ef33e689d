import { expect, it } from 'vitest';
import { openStore } from './open-office.ts';

it.each([
  ['office', 'office'],
  ['C://office', 'C://office'],
  ['postgresql://ann:sesame@db1:1,db2:2/lic?sslmode=disable', 'postgres://db1:1,db2:2/lic'],
])('opens %s without using it yet', async (place, name) => {
  await using store = await openStore(place);
  expect(store.name).toBe(name);
});

it.each(['postgres:/ann:sesame@db/lic', 'postgress://ann:sesame@db/lic'])(
  'does not take %s for a path',
  async (place) => {
    await expect(openStore(place)).rejects.toMatchObject({
      code: 'USAGE',
      message: expect.not.stringContaining('sesame') as string,
    });
  },
);
