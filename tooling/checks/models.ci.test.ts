import { describe, expect, it } from 'vitest';
import { checkModel, missingForModels, modelRuns } from './models.mjs';

const missing = missingForModels();
/** The short run checks the models' properties. The long run also checks that each of their rules is necessary. */
const runs = modelRuns.filter(({ define }) => process.env.LIC_LONG === '1' || define === '' || define === 'NO_ROUND');

describe.skipIf(missing !== '')(`models of packages/consensus/model${missing === '' ? '' : ` (${missing})`}`, () => {
  it.each(runs)(
    '$model $define is $expected',
    ({ model, define, expected }) => {
      const { outcome, counterexample } = checkModel(model, define);
      expect(outcome, counterexample.join('\n')).toBe(expected);
      if (expected === 'refuted') expect(counterexample.length).toBeGreaterThan(2);
    },
    300_000,
  );
});
