import { randomInt } from 'node:crypto';
import { generatedInput } from '@lic/testkit';
import { expect, it } from 'vitest';
import { play } from './sleep.test.fixture.ts';

const { seed: first, numRuns } = generatedInput(
  { LIC_SEED: String(randomInt(2 ** 30)), LIC_RUNS: '60', ...process.env },
  1,
);

it.for(Array.from({ length: numRuns }, (_, at) => first + at))(
  'a server that sleeps gives the verdicts and the usage record of one that runs, seed %i',
  async (seed) => {
    expect(await play(seed, true)).toEqual(await play(seed, false));
  },
);
