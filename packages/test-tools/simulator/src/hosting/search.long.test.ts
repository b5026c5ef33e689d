import { randomInt } from 'node:crypto';
import { generatedInput } from '@lic/testkit';
import { afterAll, expect, it } from 'vitest';
import { exceptionSummaryOf } from './full-disk-exception.ts';
import { type Outcome, playSeed } from './search.ts';

const { seed: first, numRuns } = generatedInput(
  { LIC_SEED: String(randomInt(2 ** 30)), LIC_RUNS: '300', ...process.env },
  1,
);
// A single seed is run to be understood, so it shows its faults and the processes' log.
const trace = numRuns === 1 ? (line: string) => void process.stdout.write(`${line}\n`) : undefined;
const outcomes: Outcome[] = [];

afterAll(() => void process.stdout.write(`Seeds from ${first} on\n${exceptionSummaryOf(outcomes)}`));

it.for(Array.from({ length: numRuns }, (_, at) => first + at))(
  'hosting processes on one database keep their promises, seed %i',
  async (seed) => {
    const outcome = await playSeed(seed, { trace });
    outcomes.push(outcome);
    expect(outcome.violations, outcome.episodes.join('; ')).toEqual([]);
  },
);

it.for([
  { seed: 364214710, story: 'a silent cut before a full disk', needsException: true },
  { seed: 191151364, story: 'a queuer whose key was in lost commits', needsException: false },
  { seed: 71742510, story: 'a full disk that delays the new ledger version', needsException: false },
  { seed: 590009105, story: "a full disk that hides the end of a queuer's key", needsException: false },
  { seed: 438778299, story: 'a cut-off queuer whose license key is denied and allowed again', needsException: false },
])('the checker accepts $story', async ({ seed, needsException }) => {
  const { violations, excused } = await playSeed(seed);
  expect(violations).toEqual([]);
  expect(excused.length > 0).toBe(needsException);
});
