import { randomInt } from 'node:crypto';
import { generatedInput } from '@lic/testkit';
import { expect, it } from 'vitest';
import { playHistories } from '../testing/promise/history.ts';

const { seed, numRuns } = generatedInput({ LIC_SEED: String(randomInt(2 ** 30)), LIC_RUNS: '300', ...process.env }, 1);

it.each(Array.from({ length: numRuns }, (_, at) => seed + at))(
  'the hosts with a valid file never exceed the machines sold plus the early moves (seed %i)',
  async (one) => {
    expect((await playHistories([one])).seen).toContain('ok');
  },
  300_000,
);
