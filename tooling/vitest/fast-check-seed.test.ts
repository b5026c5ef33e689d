import fc from 'fast-check';
import { expect, it } from 'vitest';

const { LIC_LONG, LIC_SEED } = process.env;

/** Runs a property, and returns its seed and its inputs. */
function play(parameters: { readonly seed?: number } = {}) {
  const inputs: unknown[] = [];
  const { seed } = fc.check(
    fc.property(fc.jsonValue({ maxDepth: 1 }), (input) => void inputs.push(input)),
    { numRuns: 20, ...parameters },
  );
  return { seed, inputs };
}

it('a property without a seed of its own gets the configured one, and the same inputs again', () => {
  const { seed, inputs } = play();
  // Only the long tests take a fresh seed.
  if (LIC_LONG !== '1' || LIC_SEED !== undefined) expect(seed).toBe(Number(LIC_SEED ?? 1));
  expect(play({ seed }).inputs).toEqual(inputs);
  expect(play({ seed: seed + 1 }).inputs).not.toEqual(inputs);
});
