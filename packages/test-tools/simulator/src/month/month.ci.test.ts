import { describe, expect, it } from 'vitest';
import { playMonth } from './month.ts';

async function expectKeptPromises({ seed, kind, has }: { seed: number; kind: string; has: string[] }): Promise<void> {
  const { violations, plan, counts } = await playMonth(seed);
  expect(violations).toEqual([]);
  expect(plan.kind).toBe(kind);
  expect([...counts.keys()]).toEqual(expect.arrayContaining(has));
}

describe("the search of a team's month", () => {
  it.for([
    { seed: 48, kind: 'triad', has: ['restarts of a server'] },
    { seed: 13, kind: 'single', has: ['renewals'] },
    { seed: 14, kind: 'hosted', has: ['policies', 'blocking operations'] },
    // A laptop has no network during the move, and its requests to the service are swallowed.
    { seed: 919423991, kind: 'hosted', has: ['moves'] },
  ])('finds no broken promise on the kind $kind, seed $seed', (month) => expectKeptPromises(month));

  it.for([
    { seed: 3, kind: 'hosted', has: ['restarts of a server', 'denials: KEY_REMOVED', 'new keys'] },
    { seed: 46, kind: 'hosted', has: ['moves', 'leavers', 'keys that became required'] },
  ])('finds no broken promise with personal keys, seed $seed', { tags: 'long' }, (month) => expectKeptPromises(month));

  it('plays a seed twice in the same way', async () => {
    const play = async () => {
      const trace: string[] = [];
      return { ...(await playMonth(1, (line) => trace.push(line))), trace };
    };
    const first = await play();
    expect(await play()).toEqual(first);
  });
});
