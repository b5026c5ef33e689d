import type { Runtime } from '@lic/interfaces';
import { hourMs } from '@lic/runtime/internal/durations';
import { expect, it } from 'vitest';
import type { EstimateQuery } from '../queries/usage-reader.ts';
import { msAt, Story, timeAt } from '../testing/records.ts';
import { temporaryDirectory } from '../testing/temporary-directory.ts';
import { directoryReader } from './directory-reader.ts';
import { withEstimates } from './estimates.ts';

const never: Pick<Runtime, 'setTimer'> = { setTimer: () => ({ cancel() {} }) };

/** Each outcome of the first pool as `seats: people, denied, hours waited`. */
async function estimateOf(story: Story, query: Partial<EstimateQuery>) {
  const pathOf = await temporaryDirectory();
  await story.write(pathOf);
  const reader = withEstimates(directoryReader(pathOf()), never);
  const { pools: [pool] = [] } = await reader.estimate({ feature: 'cad', nowMs: 0, ...query });
  const outcomes = pool?.outcomes.map((one) => `${one.seats}: ${one.people}, ${one.denied}, ${one.waitedMs / hourMs}`);
  return { pool, outcomes, reader };
}

const two = { seats: 2 };
const full = () =>
  new Story()
    .license(0, { name: 'cad', count: 2 }, { name: 'named', count: 1, named: { changesMax: 0, per: 'day' } })
    .hold([1, 3], 'ann', 'cad', two)
    .hold([20, 40], 'ann', 'cad', two)
    .hold([30, 35], 'bob', 'cad', two);

it('gives added seats to denied users for the two hours of the earlier hold, and once to a user who retries', async () => {
  const story = full().deny(31, 'cy', 'cad').deny(31.5, 'cy', 'cad', { times: 5 }).deny(32.75, 'dan', 'cad');
  const { pool, outcomes } = await estimateOf(
    story.deny(34.75, 'eve', 'cad').deny(34, 'x', 'cad', { code: 'EXCLUDED' }),
    {},
  );
  expect(outcomes).toEqual(['1: 4, 8, 5', '2: 3, 8, 0', '3: 1, 1, 0', '4: 0, 0, 0', '7: 0, 0, 0']);
  expect(pool?.assumptions.join(' ')).toContain('A denied checkout has no recorded duration');
});

it('shortens recorded waits with more seats, and lengthens them with fewer', async () => {
  const queued = (place: string, user: string) => ({ place, user, feature: 'cad', count: 1, host: 'desk', until: '' });
  const story = full()
    .add(31, 'queued', queued('q1', 'cy'))
    .add(32, 'queued', queued('q2', 'dan'))
    .hold([35, 41], 'cy', 'cad', { ...two, place: 'q1' })
    .add(36, 'unqueued', { place: 'q2', feature: 'cad', count: 1, why: 'waitOver', code: 'WAIT_OVER' });
  // The period begins while ann holds a seat, in a later file than her grant.
  const { outcomes } = await estimateOf(story, { from: timeAt(25), more: 1, fewer: 1 });
  expect(outcomes).toEqual(['1: 3, 1, 18', '2: 2, 1, 8', '3: 1, 1, 2']);
});

it('counts the tokens of all features of a pool, also in the last record', async () => {
  const tokens = [
    { name: 'cad', version: '1', tokens: 5 },
    { name: 'mesh', version: '1', tokens: 8 },
  ];
  const story = new Story()
    .license(0, { name: 'credits', count: 10, tokens })
    .hold([1], 'ann', 'mesh', { seats: 10, takes: { feature: 'credits', version: '1', count: 8 } })
    .deny(2, 'bob', 'mesh');
  expect((await estimateOf(story, { more: 5 })).outcomes).toEqual(['10: 1, 1, 0', '15: 1, 1, 0']);
  expect((await estimateOf(story, { more: 6 })).outcomes).toEqual(['10: 1, 1, 0', '16: 0, 0, 0']);
});

it('estimates a token pool from the requests of all its features, whichever is asked for', async () => {
  const tokens = ['cad', 'mesh'].map((name) => ({ name, version: '1', tokens: 5 }));
  const story = new Story()
    .license(0, { name: 'credits', count: 5, tokens }, { name: 'other', count: 1 })
    .hold([1, 9], 'ann', 'mesh', { seats: 5, takes: { feature: 'credits', version: '1', count: 5 } })
    .deny(2, 'bob', 'mesh');
  const { pool, reader } = await estimateOf(story, {});
  expect(pool).toEqual((await estimateOf(story, { feature: 'mesh' })).pool);
  const { features } = await reader.summary({ nowMs: 0, relatedTo: 'cad' });
  expect(features.map(({ feature }) => feature).sort()).toEqual(['cad', 'credits', 'mesh']);
});

it('judges the whole period by the count at its end', async () => {
  const story = full().deny(31, 'cy', 'cad').license(50, { name: 'cad', count: 9 });
  const { pool, outcomes } = await estimateOf(story, { fewer: 7 });
  expect(outcomes).toEqual(['2: 1, 1, 0', '9: 0, 0, 0']);
  expect(pool?.assumptions.at(-1)).toContain('The licensed count changed');
});

it('agrees with the advice, and keeps the overdraft with every count', async () => {
  const story = new Story().license(0, { name: 'cad', count: 2, overdraft: 1 });
  for (const user of ['ann', 'bob', 'cy']) story.hold([1, 21], user, 'cad', two);
  for (let hour = 2; hour < 14; hour += 2) story.deny(hour, 'dan', 'cad');
  const nowMs = msAt(30 * 24);
  const { pool, outcomes, reader } = await estimateOf(story, { nowMs });
  const { advice, sizing } = (await reader.summary({ nowMs })).features[0]!;
  expect(advice).toMatchObject({ action: 'buy', recommended: pool?.recommended });
  expect(pool?.outcomes).toContainEqual(expect.objectContaining(sizing?.present));
  expect(pool?.outcomes).toContainEqual(expect.objectContaining(sizing?.proposed));
  expect(outcomes?.slice(0, 3)).toEqual(['1: 2, 6, 20', '2: 1, 6, 0', '3: 0, 0, 0']);
});

it.each(['named', 'unknown'])('has no estimate for the feature %s', async (feature) => {
  expect((await estimateOf(full(), { feature })).pool).toBeUndefined();
});
