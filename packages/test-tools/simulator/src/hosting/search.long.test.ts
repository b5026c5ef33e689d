import { randomInt } from 'node:crypto';
import { generatedInput } from '@lic/testkit';
import { expect, it } from 'vitest';
import { playSeed } from './search.ts';

const { seed: first, numRuns } = generatedInput(
  { LIC_SEED: String(randomInt(2 ** 30)), LIC_RUNS: '150', ...process.env },
  1,
);
// A single seed is run to be understood, so it shows its faults and the processes' log.
const trace = numRuns === 1 ? (line: string) => void process.stdout.write(`${line}\n`) : undefined;

it.for(Array.from({ length: numRuns }, (_, at) => first + at))(
  'hosting processes on one database keep their promises, seed %i',
  async (seed) => {
    const { violations, episodes } = await playSeed(seed, { trace });
    expect(violations, episodes.join('; ')).toEqual([]);
  },
);

it.for([
  { seed: 364214710, story: 'a silent cut before a full disk' },
  { seed: 191151364, story: 'a queuer whose key was in lost commits' },
])('the checker accepts $story', async ({ seed }) => {
  expect((await playSeed(seed)).violations).toEqual([]);
});
