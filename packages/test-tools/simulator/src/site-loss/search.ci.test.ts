// @module-tag long
import { expect, it } from 'vitest';
import type { SiteLossPath } from './paths.ts';
import { playSiteLoss } from './play.ts';
import { generateRunbookScenario, generateScenario } from './scenario.ts';

it.each<[number, SiteLossPath[]]>([
  [29, ['the survivor lacks a license', 'a reload with shorter leases during the wait', 'a restart during the wait']],
  [30, ['a reload refused during a single wait', 'an upgrade during the wait', 'an election during the wait']],
  [36, ['a reload with a wider suite during the wait', 'a recovery during the wait', 'a rejoin during the wait']],
  // License time follows the third leap only at the next election, and ends a borrow then.
  [3211276150, ['a clock leap during the wait', 'an election during the wait']],
  // A laptop borrows just after the survivor has restarted, when license time must already include the downtime.
  [709684062, ['a restart during the wait', 'a borrow during the wait']],
])('no seat is doubled with seed %i', async (seed, paths) => {
  const { violation, rarePaths, trace } = await playSiteLoss(generateRunbookScenario(seed), 60);
  expect(violation, trace.join('\n')).toBeUndefined();
  expect(Object.keys(rarePaths)).toEqual(expect.arrayContaining(['the survivor lacks a seat that is held', ...paths]));
});

it.each<[number, SiteLossPath[]]>([
  [2, ['two rejoins in opposite directions', 'the recovered instance yields', 'a listed return is repeated']],
  // The server that has rejoined first can't reach the second.
  [66, ['an advised repair of a link', 'advice that was out of date']],
  // Both instances count a consumption that is in flight when the link fails.
  [93, ['advice from a lone old server', 'units on the lists of two servers', 'a listed borrow is presented']],
  // A command connects to a server just as it restarts after its rejoin.
  [688754396, ['advice with alternatives']],
  [175, ['a refused confirmation', 'a confirmation after the loss of the rival']],
  // Under this seed's ledger version, the log has no place for the rival.
  [394, ['a link fails again after yielding', 'an advised confirmation']],
  [1180, ['both old servers boot on their own', 'an old instance yields', 'advice with alternatives']],
])('the advice can be followed with seed %i', async (seed, paths) => {
  const { violation, rarePaths, trace } = await playSiteLoss(generateScenario(seed), 60);
  expect(violation, trace.join('\n')).toBeUndefined();
  expect(Object.keys(rarePaths)).toEqual(expect.arrayContaining(['an advised rejoin', ...paths]));
});

it('a seed gives the same run twice', async () => {
  const first = await playSiteLoss(generateScenario(2));
  expect(await playSiteLoss(generateScenario(2))).toEqual(first);
  expect(first.violation).toBeUndefined();
});
