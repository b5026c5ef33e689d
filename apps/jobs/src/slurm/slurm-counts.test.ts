import { expect, it } from 'vitest';
import { reservationCommands } from './slurm-counts.ts';

it.each([
  [undefined, 0, []],
  [undefined, -Infinity, []],
  [undefined, 1, ['create']],
  [undefined, 2, ['create', 'update']],
  ['ACTIVE', 0, ['delete']],
  ['ACTIVE', 1, ['update']],
  ['ACTIVE', 2, []],
  ['INACTIVE', 2, ['delete', 'create', 'update']],
])('takes a reservation of 2 in the state %s to %d seats by %j', (State, seats, verbs) => {
  const known = State ? [new Map(Object.entries({ ReservationName: 'lic_a@x', Licenses: 'a@x:2', State }))] : [];
  expect(reservationCommands('a@x', seats, known).map(([verb]) => verb)).toEqual(verbs);
});
