import { generatedInput } from '@lic/testkit';
import { afterAll, describe, expect, it } from 'vitest';
import { exceptionSummaryOf } from './full-disk-exception.ts';
import { type Outcome, playSeed } from './search.ts';

const { seed: first, numRuns } = generatedInput({ ...process.env, LIC_LONG: undefined }, 5);
const outcomes: Outcome[] = [];

afterAll(() => void process.stdout.write(exceptionSummaryOf(outcomes)));

describe('the search on hosting processes that share a database', () => {
  it.for(Array.from({ length: numRuns }, (_, at) => first + at))('finds no broken promise, seed %i', async (seed) => {
    const outcome = await playSeed(seed);
    outcomes.push(outcome);
    const { violations, episodes, grants, keys } = outcome;
    expect(violations, episodes.join('; ')).toEqual([]);
    expect(grants).toBeGreaterThan(3);
    expect(keys).toBeGreaterThan(3);
  });

  it.for([
    { plantedFault: 'writeIgnoresToken', fault: 'spread', rule: 'oneWriter' },
    // No seat is doubled: a server logs that it runs more often than a hosted lease ends, and that write would fail.
    { plantedFault: 'confirmIsRead', fault: 'deposePrimary', rule: 'alarm' },
  ] as const)('finds the planted fault $plantedFault by the rule $rule', async ({ plantedFault, fault, rule }) => {
    const broken = new Set<string>();
    for (let seed = 1; seed <= 40 && !broken.has(rule); seed++) {
      const { violations } = await playSeed(seed, { plantedFault, only: fault });
      for (const violation of violations) broken.add(violation.rule);
    }
    expect(broken).toContain(rule);
  });
});
