import { randomInt } from 'node:crypto';
import { generatedInput } from '@lic/testkit';
import { afterAll, expect, it } from 'vitest';
import { type MonthOutcome, playMonth } from './month.ts';
import { summaryOf } from './summary.ts';

const { seed: first, numRuns } = generatedInput(
  { LIC_SEED: String(randomInt(2 ** 30)), LIC_RUNS: '300', ...process.env },
  1,
);
// A single seed is run to be understood, so it shows all that happens.
const trace = numRuns === 1 ? (line: string) => void process.stdout.write(`${line}\n`) : undefined;
const months: MonthOutcome[] = [];

afterAll(() => void process.stdout.write(`Seeds from ${first} on\n${summaryOf(months)}`));

it.for(Array.from({ length: numRuns }, (_, at) => first + at))(
  "a team's month breaks no promise, seed %i",
  async (seed) => {
    const month = await playMonth(seed, trace);
    months.push(month);
    expect(month.violations).toEqual([]);
  },
);

it.for([
  { seed: 626809057, story: 'a laptop that falls asleep while it takes its seat again' },
  { seed: 626809207, story: "a hotel's gateway that swallows a dial during a move" },
  { seed: 327244891, story: 'a checkin in a move that times out while the service is asked again' },
  { seed: 327244935, story: "the crash of a program that has kept its personal key's name through a move" },
  { seed: 1067729902, story: "a leaver's program that reconnects gradually after a change of network" },
  { seed: 9666556, story: 'a login page that answers beside a dial which an earlier network has swallowed' },
  { seed: 9666611, story: 'a checkin in a move that times out just before its next refusal' },
])('no promise is broken by $story', async ({ seed }) => {
  expect((await playMonth(seed)).violations).toEqual([]);
});
