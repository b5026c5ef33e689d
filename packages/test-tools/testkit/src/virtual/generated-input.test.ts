import { expect, it } from 'vitest';
import { generatedInput } from './generated-input.ts';

it('is the same in every run, unless the environment asks for other or more input', () => {
  expect(generatedInput({}, 300)).toEqual({ seed: 1, numRuns: 300 });
  expect(generatedInput({ LIC_LONG: '1' }, 300)).toEqual({ seed: 1, numRuns: 6_000 });
  expect(generatedInput({ LIC_SEED: '7', LIC_RUNS: '50' }, 300)).toEqual({ seed: 7, numRuns: 50 });
  expect(() => generatedInput({ LIC_RUNS: 'many' }, 300)).toThrow('LIC_RUNS must be a whole number');
});
