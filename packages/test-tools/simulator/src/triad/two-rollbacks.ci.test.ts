import { seededRandom } from '@lic/runtime/internal/virtual';
import { describe, expect, it } from 'vitest';
import { finalStateOf } from './final-state.test.fixture.ts';
import { lateMs, orders, play, type Story, storyOf, TwoRollbacks } from './two-rollbacks.test.fixture.ts';

const plain: Story = {
  seed: 1,
  good: 3,
  order: [1, 2, 3],
  pausesMs: [400, 400],
  elections: { before: 0, after: 0 },
  checkouts: { before: 0, after: 0 },
  snapshotEntries: 16_384,
  end: 'kill',
  keep: 'good',
};
const late: Story = { ...plain, pausesMs: [0, lateMs] };

describe('two servers that are restored from older copies', () => {
  it.each(orders.map((order) => ({ order })))('continue from the third in the order $order', async ({ order }) => {
    expect(await play({ ...plain, order })).toBe('continued');
  });

  it.each<[string, Partial<Story>]>([
    ['the last commit before a kill -9', { good: 1, order: [2, 3, 1] }],
    ['entries at the same index and term', { elections: { before: 1, after: 0 }, checkouts: { before: 1, after: 9 } }],
    ['its log against a snapshot', { snapshotEntries: 5, checkouts: { before: 1, after: 15 }, keep: 'restored' }],
    ['its higher term to itself', { elections: { before: 3, after: 0 }, end: 'powerCut' }],
  ])('let a third that comes late keep %s', async (_, changes) => {
    expect(await play({ ...late, ...changes })).toBe('chosen');
  });

  it('stop beside a third that never stopped, and are resynced by its recovery', async () => {
    const triad = await TwoRollbacks.start(plain);
    const { cluster, good, restored } = triad;
    await triad.borrowBoth();
    await cluster.run(500);
    triad.rollBack();
    await cluster.during(Promise.all(restored.map((server) => server.start())));
    await cluster.run(15_000);
    expect(await triad.critical()).toMatchObject([{ code: 'NO_QUORUM' }]);
    expect(await triad.admin({ verb: 'recover', server: good.name })).toMatchObject({ t: 'adminAnswer' });
    await triad.expectInSync(2);
    for (const server of restored) expect(triad.hasCopy(server)).toBe(true);
  });

  it('wait for a third whose disk hangs, and say which server has the data', async () => {
    const triad = await TwoRollbacks.start(plain);
    const { cluster, good } = triad;
    await triad.borrowBoth();
    await cluster.run(500);
    good.kill({ lose: 'nothing' });
    triad.rollBack();
    await cluster.during(good.start());
    const endStall = good.disk.stall();
    await cluster.during(Promise.all(triad.restored.map((server) => server.start())));
    expect(await cluster.world.run({ forMs: 20_000, until: () => cluster.leaders().length > 0 })).toBe(false);
    expect(await triad.critical()).toMatchObject([{ text: expect.stringContaining(`Only ${good.name} has`) }]);
    endStall();
    await triad.expectInSync(2);
  });

  const first = process.env.LIC_LONG === '1' ? Math.floor(Math.random() * 2 ** 31) : 1;
  const seeds = Array.from({ length: process.env.LIC_LONG === '1' ? 200 : 4 }, (_, at) => first + at);
  it.each(seeds)('keep the rules in story %d', async (seed) => {
    const story = storyOf(seed, seededRandom(seed));
    await expect(play(story), JSON.stringify(story)).resolves.toMatch(/continued|chosen/);
  });

  it('end in the same state again with the same seed', async () => {
    const stateAfter = async (seed: number) => {
      const story = storyOf(seed, seededRandom(seed));
      const triad = await TwoRollbacks.start(story);
      return [await play(story, triad), finalStateOf(triad.cluster)];
    };
    const outcome = await stateAfter(1);
    expect(await stateAfter(1)).toEqual(outcome);
    expect(await stateAfter(2)).not.toEqual(outcome);
  });
});
