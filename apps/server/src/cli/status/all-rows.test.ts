import { expect, it, vi } from 'vitest';
import { type AskPage, allGrants, allWaiting } from './all-rows.ts';

const until = '2026-06-01T00:00:00.000Z';
const asked = { feature: 'cad', version: '1', count: 1, user: 'ann', host: 'desk' };
const waiting = (id: string, position: number) => ({ ...asked, id, position, until });
const grant = (id: string, state = 'active') => ({ ...asked, id, state, since: until });

function answering(...pages: readonly object[]) {
  const ask = vi.fn<AskPage>();
  for (const result of pages) ask.mockResolvedValueOnce({ result });
  return ask;
}

it.each([
  { cursors: { next: '0-1', rest: '0-1' }, sent: { from: '0-1' } },
  { cursors: { next: '0-1' }, sent: { after: '0-1' } },
])('lists a grant once although it begins to linger between two pages: $sent', async ({ cursors, sent }) => {
  const ask = answering({ rows: [grant('g1')], total: 2, ...cursors }, { rows: [grant('g1', 'lingering')], total: 1 });
  expect(await allGrants(ask)).toMatchObject({ rows: [{ id: 'g1', state: 'lingering' }], total: 1 });
  expect(ask).toHaveBeenLastCalledWith({ verb: 'grants', limit: 1_000, ...sent });
});

it('reads a long queue by arrival, and lists it by position', async () => {
  const ask = answering(
    { rows: [waiting('q9', 1)], total: 3, rest: '0-0' },
    { rows: [waiting('q1', 2)], total: 1, rest: '0-1' },
    { rows: [waiting('q2', 1)], total: 1 },
  );
  expect(await allWaiting(ask)).toEqual({ rows: [waiting('q2', 1), waiting('q1', 2)], total: 2 });
});

it('reads the queue of an older server by offset', async () => {
  const first = Array.from({ length: 1_000 }, (_, at) => waiting(`q${at}`, at + 1));
  const ask = answering({ rows: first, total: 1_001 }, { rows: [waiting('q1000', 1_001)], total: 1_001 });
  expect((await allWaiting(ask)).total).toBe(1_001);
  expect(ask).toHaveBeenLastCalledWith({ verb: 'queue', limit: 1_000, offset: 1_000 });
});
