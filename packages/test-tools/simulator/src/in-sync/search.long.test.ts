import { randomInt } from 'node:crypto';
import { runtime } from '@lic/runtime';
import { generatedInput } from '@lic/testkit';
import { afterAll, expect, it } from 'vitest';
import { familyLines } from '../seeds/report.ts';
import { addResult, noSeeds } from '../seeds/seeds.ts';
import { playInSync } from './play.ts';
import { generateScenario } from './scenario.ts';

const defaults = { LIC_SEED: String(randomInt(1, 2 ** 30)), LIC_RUNS: '300' };
const { seed: first, numRuns } = generatedInput({ ...defaults, ...process.env }, 1);
const beganMs = runtime.monotonic();
let outcome = noSeeds;

afterAll(() => void process.stdout.write(`${familyLines(outcome, runtime.monotonic() - beganMs).join('\n')}\n`));

it.for(Array.from({ length: numRuns }, (_, at) => first + at))('the status keeps its word, seed %i', async (seed) => {
  const result = await playInSync(generateScenario(seed), 80);
  outcome = addResult(outcome, result);
  expect(result.violation, result.trace.join('\n')).toBeUndefined();
});
