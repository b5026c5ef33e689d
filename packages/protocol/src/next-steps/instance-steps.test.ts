import { describe, expect, it } from 'vitest';
import { nextSteps } from './next-steps.ts';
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
      'each of several equally old instances can be kept',
      seenBy('cedar', [leaderless(['cedar']), leaderless(['birch']), leaderless(['ash'])]),
      ['ash: wait ash (noLeader)', 'birch: wait birch (noLeader)', 'cedar: recover cedar (noLeader)'],
    ],
  ])('%s', expectSteps);
});

describe('a server without a leader, whose recovery is not known', () => {
  const unknown = instance(['cedar'], { serving: [] });

  it.each<Case>([
    [
      'can be kept beside the instance that it has left',
      seenBy('ash', [old('ash', 'birch'), unknown]),
      ['ash+birch: rejoin cedar ash (otherInstance)', 'cedar: wait cedar (noLeader)'],
    ],
    [
      'can be kept if its log is damaged',
      seenBy('cedar', [old('ash', 'birch'), unknown], { cedar: damaged }),
      ['ash+birch: rejoin cedar ash (otherInstance)', 'cedar: recover cedar (onlyServer)'],
    ],
    [
      'can be kept although that instance has an earlier recovery',
      seenBy('ash', [{ ...old('ash'), recoveredAtMs }, unknown]),
      ['ash: start birch (unreachable)', 'cedar: wait cedar (noLeader)'],
    ],
    [
      'only rejoins an instance that has begun without it',
      seenBy('ash', [instance(['ash', 'birch'], { recoveredAtMs }), unknown]),
      ['rejoin cedar ash (otherInstance)'],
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

it('names the confirmation if the old servers yield to a newer instance that has fallen silent', () => {
  const yielding = { ...old('ash', 'birch'), yielding: { waitMs: 1, endsByRejoin: true } };
  const [step] = nextSteps(seenBy('birch', [yielding, recovered({ running: [], serving: [] })]));
  expect(step?.text).toMatch(/^Start cedar.* permanently lost, run `lic recover --other-gone` on ash/);
});

it('names no confirmation beside a silent newer instance if the old servers do not yield', () => {
  const [step] = nextSteps(seenBy('birch', [old('ash', 'birch'), recovered({ running: [], serving: [] })]));
  expect(step?.text).not.toContain('--other-gone');
});
