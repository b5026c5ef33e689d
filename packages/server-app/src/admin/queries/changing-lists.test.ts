import { allSteps } from '@lic/core/internal';
import { LedgerFixture } from '@lic/core/internal/testing';
import type { Query } from '@lic/protocol';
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

it('a page of the queue marks those who wait for a limit, and a sorted one has no cursor', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }]);
  const rules = [{ line: 1, feature: 'cad', kind: 'max', by: 'user', name: '*', count: 1 } as const];
  fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
  for (const [at, user] of ['ann', 'ann', 'bob'].entries())
    fixture.client(`c${at}`, { user }).checkout('cad', { waitMs: 60_000 });
  const page = (query: Partial<Query<'queue'>>) =>
    allSteps(queuePage(fixture.ledger, { ...query, verb: 'queue' }, reader));
  expect(page({}).rows.map(({ user, isAtLimit }) => [user, isAtLimit])).toEqual([
    ['bob', undefined],
    ['ann', true],
  ]);
  expect(page({ limit: 1, sort: 'user' })).not.toHaveProperty('rest');
  expect(() => page({ from: '0-0', sort: 'user' })).toThrow('"from" works only with the default order');
});

it('pages of grants with `from` go on from the held to the borrowed ones, without counts', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 9, borrow: { longestSeconds: 3600, countMax: 9 } }]);
  for (const user of ['ann', 'bob']) fixture.client(user, { user }).borrow('cad');
  fixture.client('cy', { user: 'cy' }).take('cad');
  const page = (query: Partial<Query<'grants'>>) =>
    allSteps(
      grantPage({ ledger: fixture.ledger, activity: undefined }, { ...query, verb: 'grants', limit: 1 }, reader),
    );
  const first = page({});
  const second = page({ from: first.rest });
  const third = page({ from: second.rest });
  expect([first, second, third].flatMap(({ rows }) => usersOf(rows))).toEqual(['cy', 'ann', 'bob']);
  expect([first.counts?.all, second.counts, third.rest]).toEqual([3, undefined, undefined]);
  expect(page({ user: 'nobody' })).toEqual({ rows: [], total: 0 });
  expect(() => page({ after: '0-0', sort: 'user' })).toThrow('"after" works only with the default order');
});
