import { describe, expect, it } from 'vitest';
import type { TriadSituation } from './situation.ts';
import {
  damaged,
  instance,
  old,
  outline,
  type Row,
  recovered,
  recoveredAtMs,
  seenBy,
} from './situations.test.fixture.ts';

type Case = readonly [what: string, situation: TriadSituation, steps: readonly string[]];

const expectSteps = (_what: string, situation: TriadSituation, steps: readonly string[]) =>
  expect(outline(situation)).toEqual(steps);

describe('while no instance has a leader', () => {
  const leaderless = (running: readonly string[]) => instance(running, { serving: [] });

  it.each<Case>([
    [
      'an old server is not recovered, even if it has the only complete log of its instance',
      seenBy('ash', [leaderless(['ash', 'birch']), recovered({ serving: [] })], { ash: damaged }),
      ['wait cedar (noLeader)'],
    ],
    [
      'two servers of the newest instance are left to elect one',
      seenBy('cedar', [old('ash'), { ...leaderless(['birch', 'cedar']), recoveredAtMs }]),
      ['wait birch (noLeader)'],
    ],
    [
      'the best rank decides among equally old instances',
      seenBy('cedar', [leaderless(['cedar']), leaderless(['birch']), leaderless(['ash'])]),
      ['wait ash (noLeader)'],
    ],
  ])('%s', expectSteps);
});

describe('a rejoin beside a failed link', () => {
  const cut = (state: Row['state'], ...cutFrom: string[]): Row => ({ state, cutFrom });
  const twoNew = [old('ash'), instance(['birch', 'cedar'], { recoveredAtMs })];
  const twoOld = [{ ...old('ash', 'birch'), serving: [] }, recovered()];
  const rejoins = ['rejoin ash cedar (otherInstance)', 'rejoin birch cedar (otherInstance)'];

  it.each<Case>([
    [
      'goes to the other member if the first reports the failure',
      seenBy('cedar', twoNew, { birch: cut('standby', 'ash') }),
      ['rejoin ash cedar (otherInstance)'],
    ],
    [
      'goes to the other member if the joining server reports the failure',
      seenBy('ash', twoNew, { ash: cut('isolated', 'birch') }),
      ['rejoin ash cedar (otherInstance)'],
    ],
    [
      'ignores a failed link between the members',
      seenBy('cedar', twoNew, { cedar: cut('standby', 'birch') }),
      ['rejoin ash birch (otherInstance)'],
    ],
    [
      'follows the repair of the link if no member can be reached',
      seenBy('birch', twoOld, { ash: cut('isolated', 'cedar') }),
      ['reconnect cedar ash (linkFailed)', ...rejoins],
    ],
    [
      'needs no repair of a link over which the reporting server has just met the other',
      seenBy('ash', twoOld, { ash: cut('isolated', 'cedar') }),
      rejoins,
    ],
  ])('%s', expectSteps);
});
