import { expect, it } from 'vitest';
import { TestTriad } from '../testing/test-triad.ts';
import { positionByRank } from './rank.ts';

it.each([
  [{ a: 1, b: 2, c: 3 }, [0, 1, 2]],
  [{ a: 3, b: 2, c: 1 }, [2, 1, 0]],
  [{ a: 1, b: 1, c: 1 }, [0, 1, 2]],
  [{ a: 2, b: 1, c: 2 }, [1, 0, 2]],
])('servers of the ranks %j have different positions, ordered by rank and then by id', (ranks, positions) => {
  const byId = new Map(Object.entries(ranks));
  const members = [...byId.keys()].map((id) => ({ id }));
  const found = members.map(({ id }) => positionByRank(id, members, { rankOf: (each) => byId.get(each)! }));
  expect(found).toEqual(positions.map((position) => ({ position, positions: 3 })));
});

it('ranks that change while the servers run decide the next election', async () => {
  const triad = new TestTriad('new ranks');
  let order = 'abc';
  for (const server of triad.servers) await triad.boot(server, undefined, { rankOf: (id) => order.indexOf(id) + 1 });
  const a = await triad.decided();
  order = 'acb';
  await triad.run(1_000);
  triad.kill(a);
  expect((await triad.decided()).id).toBe('c');
});
