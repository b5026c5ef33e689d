import { randomInt } from 'node:crypto';
import { runtime } from '@lic/runtime';
import { generatedInput } from '@lic/testkit';
import { afterAll, expect, it } from 'vitest';
import { familyLines } from '../seeds/report.ts';
import { addResult, noSeeds } from '../seeds/seeds.ts';
import { missedSiteLossPaths } from './paths.ts';
import { playSiteLoss } from './play.ts';
import { generateScenario, withFullStops } from './scenario.ts';

const defaults = { LIC_SEED: String(randomInt(1, 2 ** 30)), LIC_RUNS: '300' };
const { seed: first, numRuns } = generatedInput({ ...defaults, ...process.env }, 1);
const beganMs = runtime.monotonic();
let outcome = noSeeds;

afterAll(() => {
  process.stdout.write(`${familyLines(outcome, runtime.monotonic() - beganMs).join('\n')}\n`);
  expect(missedSiteLossPaths(outcome)).toEqual([]);
});

it.for(Array.from({ length: numRuns }, (_, at) => first + at))(
  'no seat is doubled, and the advice works: npm run sim -- --site-loss --seed %i',
  async (seed) => {
    const result = await playSiteLoss(withFullStops(generateScenario(seed)), 80);
    outcome = addResult(outcome, result);
    expect(result.violation, result.trace.join('\n')).toBeUndefined();
  },
);
