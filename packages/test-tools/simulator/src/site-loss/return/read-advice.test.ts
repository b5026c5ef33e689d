import type { NextStep } from '@lic/protocol/internal';
import { expect, it } from 'vitest';
import { firstOfEach, stepText } from './read-advice.ts';

it('takes a common step before any alternative, and otherwise the first step of each', () => {
  const step = (server: string, keeps?: string[]): NextStep => ({
    action: 'start',
    server,
    why: 'unreachable',
    text: '',
    ...(keeps && { keeps }),
  });
  const alternatives = [step('ash', ['cedar']), step('birch', ['cedar']), step('cedar', ['ash', 'birch'])];
  expect(firstOfEach(alternatives).map(stepText)).toEqual(['start ash', 'start cedar']);
  expect(firstOfEach([step('birch'), ...alternatives]).map(stepText)).toEqual(['start birch']);
});
