import { availableParallelism } from 'node:os';
import { expect, it } from 'vitest';
import type { PlantedBug } from './planted-bug.ts';
import { plantedBugs } from './planted-bugs.ts';
import { searchFor } from './planted-search.ts';
import { plantedSeeds } from './planted-seeds.ts';

/** One bug each in consensus, sessions and the ledger: enough to show that the search works. */
const fewBugs = ['own-vote-before-persisted', 'heartbeat-without-round', 'seat-oversold'];
const isLong = process.env.LIC_LONG === '1';
const bugs = isLong ? plantedBugs : plantedBugs.filter(({ name }) => fewBugs.includes(name));

/**
 * The search starts at the recorded seed, which may miss the bug after the product has changed. Few bugs need more than
 * a handful of seeds.
 */
const seeds = 100;

async function findAgain(bug: PlantedBug): Promise<string> {
  const recorded = plantedSeeds[bug.name];
  if (recorded === undefined)
    return `NO SEED for ${bug.name}: npm run sim -- --planted-bugs --record --bug ${bug.name}`;
  const { seed, seconds } = recorded;
  const { foundAt } = await searchFor(bug, { firstSeed: seed, seeds, seconds });
  return foundAt === undefined ? `MISSED ${bug.name}` : `found ${bug.name} with seed ${foundAt}`;
}

it(`the simulator finds ${bugs.length} planted bugs again`, {
  timeout: 1_200_000,
}, async () => {
  const left = [...bugs];
  const lines: string[] = [];
  const work = async (): Promise<void> => {
    for (let bug = left.shift(); bug !== undefined; bug = left.shift()) lines.push(await findAgain(bug));
  };
  await Promise.all(Array.from({ length: availableParallelism() }, work));
  process.stdout.write(`${lines.join('\n')}\n`);
  expect(lines).toHaveLength(isLong ? bugs.length : fewBugs.length);
  expect(lines.filter((line) => !line.startsWith('found '))).toEqual([]);
});
