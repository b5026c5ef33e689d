import { randomInt } from 'node:crypto';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { generatedInput } from '@lic/testkit';
import { AnswerDelay } from '@lic/testkit/internal';
import { afterAll, expect, it, onTestFinished } from 'vitest';
import { playTenYears } from './testing/ten-years/play.ts';
import { Tally } from './testing/ten-years/tally.ts';

const fresh = process.env.LIC_LONG === '1' ? { LIC_SEED: String(randomInt(2 ** 31)), LIC_RUNS: '500' } : {};
const { seed: firstSeed, numRuns } = generatedInput({ ...fresh, ...process.env }, 1);

const refusedSeeds: number[] = [];
afterAll(() => {
  if (refusedSeeds.length > 0)
    process.stdout.write(`Safe refusals near 100 ids: ${refusedSeeds.length} (seeds ${refusedSeeds.join(', ')})\n`);
});

it.each(Array.from({ length: numRuns }, (_, at) => firstSeed + at))(
  'over ten years, customers get what was sold and no more (seed %i)',
  { tags: 'slow', timeout: 300_000 },
  async (seed) => {
    await using directory = await TemporaryDirectory.make();
    const delay = AnswerDelay.withoutWorld(onTestFinished, seed);
    const onRefusal = () => void refusedSeeds.push(seed);
    await expect(playTenYears(directory.path, seed, { delay, onRefusal })).resolves.toHaveLength(2);
  },
);

it('a seed gives the same plans, journals and signed files again, also after a fork', { tags: 'slow' }, async () => {
  await using directory = await TemporaryDirectory.make();
  const tally = new Tally();
  const play = (seed: number, delay?: AnswerDelay) => playTenYears(directory.path, seed, { tally, months: 12, delay });
  const outcome = await play(18);
  expect(tally.counts.get('merge')).toBeGreaterThan(0);
  expect(await play(18, AnswerDelay.withoutWorld(onTestFinished))).toEqual(outcome);
  expect(await play(19)).not.toEqual(outcome);
});
