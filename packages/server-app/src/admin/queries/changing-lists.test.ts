import { allSteps } from '@lic/core/internal';
import { LedgerFixture } from '@lic/core/internal/testing';
import { expect, it, vi } from 'vitest';
import { grantPage, queuePage } from './seat-pages.ts';

const reader = { role: 'viewer', seesNames: true } as const;
const usersOf = (rows: Iterable<{ readonly user: string }>): string[] => [...rows].map(({ user }) => user);

function queueOf(...users: readonly string[]) {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  fixture.client('holder').take('cad');
  const clients = users.map((user) => fixture.client(user, { user }));
  for (const client of clients) client.checkout('cad', { waitMs: 60_000 });
  return { ledger: fixture.ledger, clients };
}

it('a walk through a queue misses nobody when checkouts leave between its steps', () => {
  const { ledger, clients } = queueOf('ann', 'bob', 'cy', 'di');
  const walk = ledger.queue('cad');
  walk.next();
  clients[0]!.goodbye();
  clients[2]!.goodbye();
  expect(usersOf(walk)).toEqual(['bob', 'di']);
});

it('the pages of a queue miss nobody when checkouts of earlier pages leave', () => {
  const { ledger, clients } = queueOf('ann', 'bob', 'cy');
  const pageFrom = (from?: string) => allSteps(queuePage(ledger, { verb: 'queue', limit: 2, from }, reader));
  const first = pageFrom(pageFrom().rest);
  clients[0]!.goodbye();
  const last = pageFrom(first.rest);
  expect(usersOf([...first.rows, ...last.rows])).toEqual(['ann', 'bob', 'cy']);
  expect(last).not.toHaveProperty('rest');
});

it('a page of grants with `from` looks only at its own rows and the next', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 9 }]);
  for (let at = 0; at < 9; at++) fixture.client(`c${at}`, { user: `u${at}` }).take('cad');
  const groupsOf = vi.fn((_user: string) => ['all']);
  const sources = { ledger: { ...fixture.ledger, groupsOf }, activity: undefined };
  const pageFrom = (from?: string) =>
    allSteps(grantPage(sources, { verb: 'grants', group: 'all', limit: 2, from }, reader));
  const { rest, total } = pageFrom();
  groupsOf.mockClear();
  const page = pageFrom(rest);
  expect([total, page.total, ...usersOf(page.rows)]).toEqual([9, 2, 'u2', 'u3']);
  expect(new Set(groupsOf.mock.calls.flat())).toEqual(new Set(['u2', 'u3', 'u4']));
});

it('a page lists a grant once although it begins to linger during the search', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1, lingerSeconds: 60 }]);
  const client = fixture.client('ann');
  const id = client.take('cad');
  function* grants() {
    for (const grant of fixture.ledger.grants()) {
      yield grant;
      if (grant.state === 'active') client.checkin(id);
    }
  }
  const sources = { ledger: { ...fixture.ledger, grants }, activity: undefined };
  expect(allSteps(grantPage(sources, { verb: 'grants' }, reader))).toMatchObject({ rows: [{ id }], total: 1 });
});

it('a walk through the personal keys meets a name once although its key is replaced', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const add = (name: string, key: string) => fixture.run({ kind: 'userAdd', users: [{ name, key }], replace: true });
  add('ann', 'ann-1');
  add('bob', 'bob-1');
  const names: string[] = [];
  for (const { name } of fixture.ledger.walkPersonalKeys()) if (names.push(name) === 1) add('ann', 'ann-2');
  expect(names).toEqual(['ann', 'bob']);
});
