import { hourMs } from '@lic/runtime/internal/durations';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { afterNewInstance, afterRejoin, afterRepair } from './after-commands.ts';
import { nextSteps } from './next-steps.ts';
import type { HistorySituation, InstanceSituation, TriadSituation } from './situation.ts';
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
  outline,
  recovered,
  recoveredAtMs,
  seenBy,
  standby,
  triad,
} from './situations.test.fixture.ts';
import { stepLines, stepsText } from './step-lists.ts';

type Case = readonly [what: string, situation: TriadSituation, steps: readonly string[]];

const expectSteps = (_what: string, situation: TriadSituation, steps: readonly string[]) =>
  expect(outline(situation)).toEqual(steps);
const textOf = (situation: TriadSituation) => stepsText(nextSteps(situation));

const linkFault = { ...down, hasLinkFault: true };
const diverged: HistorySituation = {
  kind: 'diverged',
  sides: [
    { names: ['ash'], hasQuorum: false },
    { names: ['birch', 'cedar'], hasQuorum: true },
  ],
};
const historyChoice = [
  'ash: recover ash (otherHistory)',
  'birch+cedar: acceptTime birch (otherHistory)',
  'birch+cedar: repair ash (otherHistory)',
  'birch+cedar: acceptRollback birch (otherHistory)',
];
const bringBack = (name: string, other = 'cedar') => [
  `start ${name} (notJoined)`,
  `rejoin ${name} ${other} (notJoined)`,
];

describe('within one instance', () => {
  it.each<Case>([
    ['all are in sync', triad(leader, standby, standby), []],
    ['an election runs', triad(isolated, { state: 'candidate' }, isolated), []],
    ['two are down', triad(isolated, down, down), ['start birch (unreachable)', 'start cedar (unreachable)']],
    ['a link has failed', triad(leader, { ...down, heardBy: 'cedar' }, standby), ['reconnect birch ash (linkFailed)']],
    ['a certificate is rejected', triad(leader, linkFault, standby), ['reconnect birch ash (linkFault)']],
    ['one is being resynced', triad(leader, empty, standby), ['wait birch (catchingUp)']],
    ['one is empty, and there is no leader', triad(isolated, empty, down), ['start cedar (unreachable)']],
    ['two are empty', triad(empty, isolated, empty), ['recover birch (onlyData)']],
    [
      'two are empty, and the third campaigns',
      triad(empty, empty, { state: 'candidate' }),
      ['recover cedar (onlyData)'],
    ],
    ['two are empty, and the third is down', triad(empty, down, empty), ['start birch (unreachable)']],
    ['all are empty', triad(empty, empty, empty), []],
    [
      'one log is damaged, and one is empty',
      triad(empty, damaged, isolated),
      ['recover cedar (onlyCompleteLog)', 'rejoin birch cedar (logDamaged)'],
    ],
    [
      'two logs are outdated, and one of their servers is fenced',
      triad({ ...outdated, state: 'fenced' }, outdated, isolated),
      ['recover cedar (onlyCompleteLog)'],
    ],
    ['a disk has failed', triad(leader, diskFailed, standby), ['repair birch (diskFailed)']],
    ['a log is damaged', triad(leader, damaged, standby), ['repair birch (needsResync)']],
    [
      'a log is outdated, and a server is down',
      triad(isolated, outdated, down),
      ['start cedar (unreachable)', 'repair birch (needsResync)'],
    ],
    [
      'one log is damaged, and one is outdated',
      triad(damaged, outdated, isolated),
      ['recover cedar (onlyCompleteLog)', 'rejoin ash cedar (logDamaged)'],
    ],
    [
      'two logs are damaged, and the third server is down',
      triad(damaged, damaged, down),
      ['start cedar (unreachable)'],
    ],
    ['a single server has no leader yet', triad(isolated), []],
    ['the log of a single server is damaged', triad(damaged), ['recover ash (onlyServer)']],
    ['the logs have diverged', { ...triad(isolated, leader, standby), history: diverged }, historyChoice],
    [
      'the logs have diverged, and a disk has failed',
      { ...triad(isolated, leader, diskFailed), history: diverged },
      ['repair cedar (diskFailed)', ...historyChoice],
    ],
    [
      "the newest server can't be elected",
      { ...triad(isolated, isolated, damaged), history: { kind: 'unelected', newest: 'birch' } },
      ['recover birch (newestData)', 'rejoin cedar birch (logDamaged)'],
    ],
  ])('%s', expectSteps);

  it.each<[string, TriadSituation, RegExp]>([
    ['both others are in sync', triad(leader, damaged, standby), /^Run `lic repair birch`, which resyncs/],
    ['they elect a leader', triad(isolated, damaged, isolated), /^When ash and cedar are up and in sync.*servers\.$/],
    ['one is down', triad(isolated, damaged, down), /server is permanently lost, run `lic recover ash` instead\.$/],
    ['both are down', triad(down, damaged, down), /servers are permanently lost, run `lic recover birch` instead\.$/],
  ])('a resync says what it depends on if %s', (_, situation, text) => {
    expect(textOf(situation)).toMatch(text);
  });
});

describe('after the recovery of cedar', () => {
  const keepOld = 'ash+birch: rejoin cedar ash (otherInstance)';

  it.each<Case>([
    ['the old servers are down', seenBy('cedar', [recovered()]), [...bringBack('ash'), ...bringBack('birch')]],
    [
      'birch runs alone',
      seenBy('birch', [old('birch'), recovered()]),
      ['rejoin birch cedar (otherInstance)', ...bringBack('ash')],
    ],
    [
      'both instances have a leader',
      seenBy('ash', [old('ash', 'birch'), recovered()]),
      ['cedar: rejoin ash cedar (otherInstance)', 'cedar: rejoin birch cedar (otherInstance)', keepOld],
    ],
    [
      'cedar yields',
      seenBy('ash', [old('ash', 'birch'), recovered({ yielding: { waitMs: hourMs, endsByRejoin: true } })]),
      [
        'cedar: rejoin ash cedar (otherInstance)',
        'cedar: rejoin birch cedar (otherInstance)',
        'cedar: confirmGone cedar (yielding)',
        keepOld,
      ],
    ],
    [
      'cedar has fallen silent',
      seenBy('ash', [old('ash', 'birch'), recovered({ running: [], serving: [] })]),
      ['start cedar (newerInstance)'],
    ],
    [
      'cedar has just been restarted',
      seenBy('ash', [old('ash', 'birch'), recovered({ serving: [] })]),
      ['cedar: wait cedar (noLeader)', keepOld],
    ],
    [
      'the log of cedar is damaged',
      seenBy('cedar', [old('ash', 'birch'), recovered({ serving: [] })], { cedar: damaged }),
      ['cedar: recover cedar (onlyServer)', keepOld],
    ],
    [
      'birch had rejoined, and has left again for the instance of ash',
      seenBy('cedar', [instance(['ash', 'birch']), recovered({ serving: [], members: ['birch', 'cedar'] })]),
      ['rejoin cedar ash (otherInstance)'],
    ],
    [
      'birch has rejoined and is down, and ash runs alone',
      seenBy('ash', [old('ash'), recovered({ serving: [], members: ['birch', 'cedar'] })]),
      ['start birch (unreachable)'],
    ],
    [
      'ash has never seen the leader of birch and cedar',
      seenBy('ash', [old('ash'), instance(['birch', 'cedar'], { serving: [] })]),
      ['wait birch (noLeader)'],
    ],
    [
      'no server has a leader or a partner',
      seenBy('cedar', [old('ash'), old('birch'), recovered({ serving: [] })]),
      ['recover cedar (noLeader)'],
    ],
    [
      'the link to the silent cedar has a fault',
      seenBy('ash', [old('ash', 'birch'), recovered({ running: [], serving: [] })], { cedar: linkFault }),
      ['reconnect cedar ash (linkFault)'],
    ],
    [
      'only the link to the last old server has a fault',
      seenBy('cedar', [instance(['birch', 'cedar'], { recoveredAtMs })], { ash: linkFault }),
      ['reconnect ash cedar (linkFault)', 'rejoin ash birch (notJoined)'],
    ],
  ])('%s', expectSteps);

  it.each([down, linkFault])('the old servers start one at a time (%j)', (row) => {
    expect(textOf(seenBy('cedar', [recovered()], { ash: row, birch: row }))).toMatch(
      /Keep birch stopped.*`lic repair ash --join cedar`.*Start birch only after ash has rejoined/,
    );
  });

  it.each([down, linkFault])('the second old server stays stopped while cedar is silent (%j)', (cedar) => {
    const situation = seenBy('ash', [old('ash'), recovered({ running: [], serving: [] })], { cedar });
    expect(textOf(situation)).toMatch(/newer instance.* Keep birch stopped until then\. If cedar is permanently lost/);
  });

  it('names an instance by its recovery, unless the other instance has the same one', () => {
    const beside = (other: InstanceSituation) => textOf(seenBy('cedar', [other, recovered()]));
    expect(beside(old('ash'))).toContain('to join the instance that was recovered at 2030-01-02 03:04 UTC.');
    expect(beside({ ...old('ash'), recoveredAtMs })).toContain('to join the instance of cedar.');
  });

  it.each([
    [{ waitMs: 29 * hourMs, endsByRejoin: true }, /^Only if a server of the other instance is permanently lost/],
    [
      { waitMs: undefined, endsByRejoin: false },
      /^Once the servers of the other instance have rejoined or are stopped/,
    ],
  ])('says how an instance that yields grants again (%j)', (yielding, text) => {
    const [step] = nextSteps(seenBy('cedar', [instance(names, { yielding })]));
    expect(step?.waitMs).toBe(yielding.waitMs);
    expect(step?.text).toMatch(text);
    expect(step?.command).toBe('lic recover --other-gone');
  });
});

describe('the steps that follow', () => {
  const split = [old('ash', 'birch'), recovered()];

  it.each<Case>([
    ['the recovery of a single server', afterNewInstance({ founder: 'ash', silent: [] }), []],
    [
      'a recovery without two servers',
      afterNewInstance({ founder: 'cedar', silent: ['ash', 'birch'] }),
      [...bringBack('ash'), ...bringBack('birch')],
    ],
    [
      'a recovery beside a damaged server',
      afterNewInstance({ founder: 'cedar', silent: ['ash'], leftBehind: ['birch'] }),
      ['rejoin birch cedar (otherInstance)', ...bringBack('ash')],
    ],
    [
      'the rejoin of the first old server',
      afterRejoin(seenBy('ash', split), 'cedar'),
      ['wait ash (catchingUp)', 'rejoin birch cedar (otherInstance)'],
    ],
    [
      'the rejoin of a lone old server',
      afterRejoin(seenBy('ash', [old('ash'), recovered()]), 'cedar'),
      ['wait ash (catchingUp)', ...bringBack('birch')],
    ],
    ['the rejoin of the recovered server', afterRejoin(seenBy('cedar', split), 'birch'), ['wait cedar (catchingUp)']],
    [
      'the rejoin of a server whose disk had failed',
      afterRejoin(seenBy('cedar', split, { cedar: diskFailed }), 'birch'),
      ['wait cedar (catchingUp)'],
    ],
    [
      'the rejoin of a server without an instance',
      afterRejoin(triad({ state: 'forming' }, leader, standby), 'birch'),
      ['wait ash (catchingUp)'],
    ],
    [
      'the rejoin of the recovered server to an instance that yields',
      afterRejoin(
        seenBy('cedar', [{ ...old('ash', 'birch'), yielding: { waitMs: 1, endsByRejoin: true } }, recovered()]),
        'birch',
      ),
      ['wait cedar (catchingUp)', 'confirmGone ash (yielding)'],
    ],
    [
      'the rejoin of a server that was resyncing its partner',
      afterRejoin(seenBy('ash', split, { birch: empty }), 'cedar'),
      ['wait ash (catchingUp)', 'rejoin birch cedar (otherInstance)'],
    ],
    ['a resync', afterRepair(triad(damaged, leader, standby)), ['wait ash (catchingUp)']],
    [
      'the resync of another history',
      afterRepair({ ...triad({ state: 'fenced' }, leader, standby), history: diverged }),
      ['acceptRollback birch (otherHistory)'],
    ],
    ['the reopening of a log', afterRepair(triad(diskFailed, leader, standby)), []],
    [
      'the reopening of a log on a full disk',
      afterRepair(triad({ ...isolated, trouble: 'DISK_FULL' }, leader, standby)),
      [],
    ],
    [
      'the reopening of the only complete log',
      afterRepair(triad(diskFailed, outdated, outdated)),
      ['recover ash (onlyCompleteLog)'],
    ],
    [
      'the resync of another history without a leader',
      afterRepair({ ...triad({ state: 'fenced' }, isolated, isolated), history: diverged }),
      [],
    ],
    [
      'the reopening of a log that completes a quorum',
      afterRepair(triad(diskFailed, damaged, isolated)),
      ['repair birch (needsResync)'],
    ],
  ])('%s', expectSteps);

  it('the reopening of a log beside a leader lets the third server resync immediately', () => {
    expect(textOf(afterRepair(triad(diskFailed, leader, damaged)))).toMatch(/^Run `lic repair cedar`/);
  });
});

it('quotes names in commands, and numbers each alternative from 1', () => {
  const sides = [
    { names: ['site a'], hasQuorum: false },
    { names: ['birch', 'cedar'], hasQuorum: true },
  ];
  const steps = nextSteps({ ...triad(isolated, leader, diskFailed), history: { kind: 'diverged', sides } });
  expect(steps.map(({ command }) => command)).toEqual([
    'lic repair cedar',
    'lic recover "site a"',
    'lic time accept',
    'lic repair "site a"',
    'lic recover --rolled-back',
  ]);
  expect(stepLines(steps).map((line) => line.replace(/\. .*/, '.'))).toEqual([
    'Next steps:',
    '  1.',
    '  To keep the data of site a:',
    '    1.',
    '  To keep the data of birch and cedar:',
    '    1.',
    '    2.',
    '    3.',
  ]);
  expect(stepLines([])).toEqual([]);
});

describe('for any separate instances', () => {
  const three = <Value>(one: fc.Arbitrary<Value>) => fc.tuple(one, one, one);
  const placements = three(
    fc.record({ at: fc.nat(2), is: fc.constantFrom('running', 'running', 'stopped', 'unseen') }),
  );
  const facts = three(
    fc.record({
      hasLeader: fc.boolean(),
      countsAll: fc.boolean(),
      recoveredAtMs: fc.constantFrom(null, recoveredAtMs, recoveredAtMs + hourMs),
      yielding: fc.constantFrom(undefined, { waitMs: hourMs, endsByRejoin: true }),
    }),
  );
  const separateInstances = fc
    .tuple(placements, facts)
    .map(([placed, all]) =>
      all.flatMap(({ hasLeader, countsAll, ...rest }, at): InstanceSituation[] => {
        const namesThatAre = (...kinds: string[]) =>
          names.filter((_, rank) => placed[rank]?.at === at && kinds.includes(placed[rank].is));
        const running = namesThatAre('running');
        const seen = namesThatAre('running', 'stopped');
        const members = countsAll ? names : namesThatAre('running', 'stopped', 'unseen');
        return seen.length === 0 ? [] : [{ seen, running, serving: hasLeader ? running : [], members, ...rest }];
      }),
    )
    .filter((instances) => instances.length > 1 && instances.some(({ running }) => running.length > 0));
  const viewsOf = (instances: readonly InstanceSituation[]) =>
    instances.flatMap(({ running }) => running).map((self) => nextSteps(seenBy(self, instances)));
  const check = (holds: (instances: readonly InstanceSituation[]) => void) =>
    fc.assert(fc.property(separateInstances, holds), { seed: 1, numRuns: 300 });

  it('all servers give the same steps', { tags: 'slow' }, () => {
    check((instances) => {
      // Only a server without a leader knows whether it needs a recovery. The others advise waiting for it.
      const [first, ...more] = viewsOf(instances).map((steps) =>
        steps.map((step) => (step.why === 'noLeader' ? { server: step.server, keeps: step.keeps } : step)),
      );
      expect(first).not.toEqual([]);
      for (const steps of more) expect(steps).toEqual(first);
    });
  });

  it('an old server starts only after all that run have rejoined', () => {
    check((instances) => {
      const steps = viewsOf(instances)[0] ?? [];
      for (const [at, start] of steps.entries()) {
        if (start.action !== 'start' || start.why !== 'notJoined') continue;
        const before = steps.slice(0, at).filter(({ keeps }) => keeps?.join() === start.keeps?.join());
        const joined = steps[at + 1]?.other ?? '';
        const running = [
          ...instances.flatMap(({ running }) => (running.includes(joined) ? [] : running)),
          ...before.filter(({ action, why }) => action === 'start' && why === 'notJoined').map(({ server }) => server),
        ];
        const rejoined = before.filter(({ action }) => action === 'rejoin').map(({ server }) => server);
        expect(rejoined.toSorted()).toEqual(running.toSorted());
      }
    });
  });

  it('only a server that has a leader is joined', () => {
    check((instances) => {
      const serving = instances.flatMap((one) => one.serving);
      for (const { action, other } of viewsOf(instances).flat())
        if (action === 'rejoin') expect(serving).toContain(other);
    });
  });
});
