import { describe, expect, it } from 'vitest';
import { notice, noticeAt } from '../notices.ts';
import type { Notice } from '../values.ts';
import { nextSteps } from './next-steps.ts';
import { withNextSteps } from './notice-advice.ts';
import type { TriadSituation } from './situation.ts';
import {
  damaged,
  diskFailed,
  down,
  empty,
  instance,
  isolated,
  leader,
  names,
  old,
  outdated,
  recovered,
  seenBy,
  standby,
  triad,
} from './situations.test.fixture.ts';
import { stepsText } from './step-lists.ts';

type Case = readonly [what: string, one: Notice, situation: TriadSituation];

const about = (server: string, code: Parameters<typeof notice>[0]) => noticeAt(server, notice(code, ''));
const noQuorum = notice('NO_QUORUM', '');
const refused = (code: string) => notice('LINK_REFUSED', '', { about: `${code}/cedar` });

const loneOld = seenBy('ash', [old('ash'), recovered()]);
const onlyCompleteLog = triad(damaged, damaged, isolated);
const yielding = seenBy('cedar', [instance(names, { yielding: { waitMs: 1, endsByRejoin: true } })]);
const sides = [
  { names: ['ash'], hasQuorum: false },
  { names: ['birch', 'cedar'], hasQuorum: true },
];
const diverged: TriadSituation = { ...triad(isolated, leader, standby), history: { kind: 'diverged', sides } };
const linkFault = { ...down, hasLinkFault: true };
const oneDown = triad(leader, standby, down);
const otherInstance = notice('OTHER_INSTANCE', '');

describe('a notice keeps its own advice', () => {
  it.each<Case>([
    ['without a quorum, if servers are only down', noQuorum, triad(isolated, down, down)],
    ['for a server that is only down', about('birch', 'SERVER_LOST'), triad(leader, down, standby)],
    ['for a link that is refused for another reason', refused('WRONG_KEY'), loneOld],
    ['for the wait after a recovery', notice('CHECKOUTS_CLOSED', ''), seenBy('cedar', [recovered()])],
    ['for a full disk of a server that has to rejoin', about('ash', 'DISK_FULL'), loneOld],
    ['for a full disk of a server that has to be recovered', about('cedar', 'DISK_FULL'), onlyCompleteLog],
    ['for a full disk of a server with another history', about('ash', 'DISK_FULL'), diverged],
    ['without a quorum, if a link has a fault', noQuorum, triad(isolated, linkFault, down)],
    ['without a quorum, if a disk has failed', noQuorum, triad(diskFailed, isolated, down)],
    ['without a quorum, if a resync has to wait', noQuorum, triad(damaged, isolated, down)],
    ['for another instance, if no step joins it', otherInstance, oneDown],
    ['for the link to another instance, if no step joins it', refused('OTHER_INSTANCE'), oneDown],
    ['for a trouble that no step ends', about('ash', 'SERVER_TROUBLE'), oneDown],
    [
      'for a member that is down while an old server has to rejoin',
      about('birch', 'SERVER_LOST'),
      seenBy('cedar', [recovered({ members: ['birch', 'cedar'] })]),
    ],
    [
      'for a server that is down while the logs differ',
      about('cedar', 'SERVER_LOST'),
      { ...triad(isolated, leader, down), history: diverged.history },
    ],
    ['if the steps are not its remedy', about('ash', 'CLOCK_OFF'), loneOld],
  ])('%s', (_, one, situation) => {
    expect(withNextSteps(one, nextSteps(situation))).toEqual(one);
  });
});

describe('a notice refers to all steps', () => {
  it.each<Case>([
    ['without a quorum beside another instance', noQuorum, loneOld],
    ['for another instance', otherInstance, loneOld],
    ['for another instance whose servers all run', otherInstance, seenBy('ash', [old('ash', 'birch'), recovered()])],
    ['for another instance whose servers have stopped', otherInstance, seenBy('cedar', [recovered()])],
    ['for a trouble of a server that has to rejoin', about('ash', 'SERVER_TROUBLE'), loneOld],
    [
      'for an old server that is down, if the link to the other one has a fault',
      about('birch', 'SERVER_LOST'),
      seenBy('cedar', [recovered()], { ash: linkFault }),
    ],
    ['for the link to another instance', refused('OTHER_INSTANCE'), loneOld],
    ['for an old server that is down', about('birch', 'SERVER_LOST'), loneOld],
    ['for a running server of the instance to keep', about('cedar', 'SERVER_LOST'), loneOld],
    ['for a damaged log that a recovery precedes', about('ash', 'SERVER_TROUBLE'), onlyCompleteLog],
    ['for two histories', notice('TWO_HISTORIES', ''), diverged],
    ['for a server that rejects its leader', about('ash', 'NOT_FOLLOWING'), diverged],
    ['for a trouble whose repair would choose a history', about('ash', 'SERVER_TROUBLE'), diverged],
  ])('%s', (_, one, situation) => {
    const steps = nextSteps(situation);
    expect(withNextSteps(one, steps)).toEqual({ ...one, advice: stepsText(steps), seeNextSteps: true });
  });
});

describe('a notice has one step as its advice', () => {
  const failedLink = triad(isolated, { ...down, heardBy: 'cedar' }, standby);

  it.each<readonly [...Case, RegExp]>([
    ['if only one server has data', noQuorum, triad(isolated, empty, empty), /^Only ash has data/],
    ['without a quorum behind a failed link', noQuorum, failedLink, /^Restore the link between ash and birch/],
    ['for the other end of that link', about('birch', 'SERVER_LOST'), failedLink, /^Restore the link/],
    ['for a damaged log', about('ash', 'SERVER_TROUBLE'), triad(damaged, isolated, down), /^When birch and cedar/],
    ['for the log of a single server', about('ash', 'SERVER_TROUBLE'), triad(damaged), /^Run `lic recover ash`/],
    [
      'for a disk that has failed when full',
      about('ash', 'DISK_FULL'),
      triad(diskFailed, down, down),
      /^Once the disk/,
    ],
    ['for the instance that this one has yielded to', otherInstance, yielding, /--other-gone/],
    [
      'for a newer instance that is silent',
      otherInstance,
      seenBy('ash', [old('ash', 'birch'), recovered({ running: [], serving: [] })]),
      /^Start cedar/,
    ],
    [
      'for a newer instance without a leader',
      otherInstance,
      seenBy('ash', [old('ash'), instance(['birch', 'cedar'], { serving: [] })]),
      /^Wait until birch has a leader/,
    ],
    [
      'for a failed link beside a failed disk',
      about('birch', 'SERVER_LOST'),
      triad(diskFailed, { ...down, heardBy: 'cedar' }, isolated),
      /^Restore the link/,
    ],
    ['for a failed disk', about('ash', 'SERVER_TROUBLE'), triad(diskFailed, down, down), /`lic repair ash`/],
    [
      'for an older copy beside the only complete log',
      about('ash', 'SERVER_TROUBLE'),
      triad(outdated, outdated, isolated),
      /`lic recover cedar`/,
    ],
    [
      "for an older copy beside the newest server, which can't be elected",
      about('ash', 'SERVER_TROUBLE'),
      { ...triad(outdated, isolated, isolated), history: { kind: 'unelected', newest: 'birch' } },
      /`lic recover birch`/,
    ],
  ])('%s', (_, one, situation, advice) => {
    expect(withNextSteps(one, nextSteps(situation))).toEqual({ ...one, advice: expect.stringMatching(advice) });
  });
});

it('keeps the remedy of a faulty link in front of the steps', () => {
  const lost = noticeAt('ash', notice('SERVER_LOST', '', { advice: 'Correct the certificate.' }));
  const situation = seenBy('cedar', [instance(['birch', 'cedar'])], { ash: linkFault });
  expect(withNextSteps(lost, nextSteps(situation)).advice).toMatch(
    /^Correct the certificate\. On ash, run `lic repair/,
  );
});
