import fc from 'fast-check';
import { expect, it } from 'vitest';
import { eventArbitrary, RandomRun } from './random-run.ts';

it('a seed gives the same log and the same state again', () => {
  const play = (seed: number) => {
    const run = new RandomRun();
    for (const event of fc.sample(eventArbitrary, { seed, numRuns: 60 })) run.apply(event);
    return [run.fixture.log, run.fixture.ledger.hash()];
  };
  const outcome = play(1);
  expect(play(1)).toEqual(outcome);
  expect(play(2)).not.toEqual(outcome);
});
