import { expect, it } from 'vitest';
import type { SiteLossPath } from './paths.ts';
import { playSiteLoss } from './play.ts';
import { generateScenario } from './scenario.ts';

it.each<[number, SiteLossPath[]]>([
  [29, ['the survivor lacks a license', 'a reload with shorter leases during the wait', 'a restart during the wait']],
  [30, ['a reload refused during a single wait', 'an upgrade during the wait', 'an election during the wait']],
  [36, ['a reload with a wider suite during the wait', 'a recovery during the wait', 'a rejoin during the wait']],
  // License time follows the third leap only at the next election, and ends a borrow then.
  [3211276150, ['a clock leap during the wait', 'an election during the wait']],
  // A laptop borrows just after the survivor has restarted, when license time must already include the downtime.
  [709684062, ['a restart during the wait', 'a borrow during the wait']],
])('no seat is doubled with seed %i', async (seed, paths) => {
  const { violation, rarePaths, trace } = await playSiteLoss(generateScenario(seed), 60);
  expect(violation, trace.join('\n')).toBeUndefined();
  expect(Object.keys(rarePaths)).toEqual(expect.arrayContaining(['the survivor lacks a seat that is held', ...paths]));
});

it('a seed gives the same run twice', async () => {
  const first = await playSiteLoss(generateScenario(7));
  expect(await playSiteLoss(generateScenario(7))).toEqual(first);
  expect(first.violation).toBeUndefined();
});
