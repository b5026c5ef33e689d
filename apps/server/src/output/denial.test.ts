import { expect, it } from 'vitest';
import { denialLines } from './denial.ts';

it('lists the holders whose names are shown, and no masked ones', () => {
  const holders = [
    { user: 'ann', host: 'ws1', count: 1, sinceMs: 0 },
    { user: '***', host: '***', count: 1, sinceMs: 0 },
  ];
  expect(denialLines({ holders }, 5_000)).toEqual(['ann@ws1 has held 1 seat for 5 s']);
});
