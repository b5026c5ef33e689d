import { seededRandom } from '@lic/runtime/internal/virtual';
import { expect, it } from 'vitest';
import { randomHistory } from './histories/history.ts';
import { unexplained } from './histories/model.ts';
import { anyRandomLogin } from './machine/login.ts';
import { firstActivationSeed, firstHostedSeed, generateBatch } from './seeded-cases.ts';

it.each([
  ['histories', 0],
  ['sites', 1],
  ['files', 2],
  ['histories of activation', firstActivationSeed / 50],
  ['histories of hosted keys', firstHostedSeed / 50],
])('a seed generates the same %s again', (_, number) => {
  const generate = (batch: number) => generateBatch(batch).map(({ logins, input }) => ({ logins, input }));
  const cases = generate(number);
  expect(generate(number)).toEqual(cases);
  expect(generate(number + 5)).not.toEqual(cases);
});

it('the model expects the same results again for the histories of a seed', () => {
  const play = (seed: number) => {
    const random = seededRandom(seed);
    const logins = [anyRandomLogin(random), anyRandomLogin(random)];
    // Without outcomes, the model says what it expects of the first checkout.
    return Array.from({ length: 10 }, () => unexplained(randomHistory(random, logins), new Map()));
  };
  const outcome = play(1);
  expect(play(1)).toEqual(outcome);
  expect(play(2)).not.toEqual(outcome);
});
