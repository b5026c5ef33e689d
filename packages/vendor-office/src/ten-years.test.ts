import { randomInt } from 'node:crypto';
import { TemporaryDirectory } from '@lic/support/temporary-directory';
import { generatedInput } from '@lic/testkit';
import { expect, it } from 'vitest';
import { playTenYears } from './testing/ten-years/play.ts';

const fresh = process.env.LIC_LONG === '1' ? { LIC_SEED: String(randomInt(2 ** 31)), LIC_RUNS: '500' } : {};
const { seed: firstSeed, numRuns } = generatedInput({ ...fresh, ...process.env }, 1);

it.each(Array.from({ length: numRuns }, (_, at) => firstSeed + at))(
  'over ten years, customers get what was sold and no more (seed %i)',
  async (seed) => {
    await using directory = await TemporaryDirectory.make();
    await expect(playTenYears(directory.path, seed)).resolves.toBeUndefined();
  },
  300_000,
);
