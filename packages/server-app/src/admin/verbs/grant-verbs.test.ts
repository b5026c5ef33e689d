import { expect, it } from 'vitest';
import { roundedUpText } from './grant-verbs.ts';

it('rounds the wait for a lease up, in a unit that suits it', () => {
  expect([61_001, 120_001, 34_547_000].map(roundedUpText)).toEqual(['62 s', '3 min', '10 h']);
});
