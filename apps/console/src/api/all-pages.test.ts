import { expect, it } from 'vitest';
import { allNamedSeats, allRows, groupsNamed } from './all-pages.ts';
import { Endpoint } from './endpoint.ts';

const { signal } = new AbortController();
const users = ['ann', 'bob', 'cem', 'dee', 'eva'];

it('reads a list to its end, although the pages are shorter than it asked for', async () => {
  const pools = ['a', 'b', 'c', 'd', 'e', 'f'].map((feature) => ({ feature }));
  const endpoint = new Endpoint(async (url) => {
    const offset = Number(new URL(url).searchParams.get('offset'));
    return Response.json({ total: pools.length, rows: pools.slice(offset, offset + 2) });
  }, 'http://127.0.0.1/');
  const rows = await allRows(endpoint, { path: 'pools', query: { offset: 1 } }, signal);
  expect(rows).toEqual(pools.slice(1));
});

it('reads all members of a large group', async () => {
  const endpoint = new Endpoint(async (url) => {
    const offset = Number(new URL(url).searchParams.get('memberOffset'));
    const members = users.slice(offset, offset + 2).map((name) => ({ name, holds: [] }));
    const group = { kind: 'group', name: 'all', members, membersLeftOut: users.length - members.length, holders: 0 };
    return Response.json({ total: 1, rows: [group] });
  }, 'http://127.0.0.1/');
  expect(await groupsNamed(endpoint, 'all', signal)).toEqual([
    { kind: 'group', name: 'all', members: users.map((name) => ({ name, holds: [] })) },
  ]);
});

it('reads all owners of named seats', async () => {
  const seats = users.map((user) => ({ user }));
  const endpoint = new Endpoint(async (_url, { body }) => {
    const { offset = 0 } = await new Response(body).json();
    const page = { seats: seats.slice(offset, offset + 2), cut: offset + 2 < seats.length, total: seats.length };
    return Response.json({ result: page });
  }, 'http://127.0.0.1/');
  expect(await allNamedSeats(endpoint, 'cad', signal)).toEqual({ seats, cut: false });
});
