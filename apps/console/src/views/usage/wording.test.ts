import type { Advice } from '@lic/protocol/api';
import { expect, it } from 'vitest';
import { isAdvised } from './wording.ts';

it.each<[Advice['action'], Advice['decision'], number, string[]]>([
  ['buy', 'renew', 5, ['renew', 'buy']],
  ['buy', 'renew', 0, ['renew']],
  ['buy', 'buy', 0, ['buy']],
  ['reduce', 'reduce', 5, ['reduce']],
])('lists the advice to %s and to %s, with %i seats, under %j', (action, decision, licensed, filters) => {
  const advice: Advice = { action, decision, recommended: 4, change: 4 - licensed, reason: 'SPARE', text: '', rank: 0 };
  expect(['renew', 'buy', 'reduce'].filter((one) => isAdvised({ advice, licensed }, one))).toEqual(filters);
});
