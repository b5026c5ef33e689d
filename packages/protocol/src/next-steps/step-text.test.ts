import { expect, it } from 'vitest';
import { nextSteps } from './next-steps.ts';
import type { TriadSituation } from './situation.ts';
import {
  down,
  empty,
  instance,
  leader,
  names,
  old,
  recovered,
  seenBy,
  standby,
  triad,
} from './situations.test.fixture.ts';
import { stepLists, stepsText } from './step-lists.ts';

const textsOf = (situation: TriadSituation) => nextSteps(situation).map(({ text }) => text);
const split = seenBy('ash', [old('ash', 'birch'), recovered()]);

it('a step has only the fields that apply to it', () => {
  const steps = [
    ...nextSteps(triad(leader, standby, down)),
    ...nextSteps(seenBy('ash', [instance(names, { yielding: { waitMs: undefined, endsByRejoin: true } })])),
    nextSteps(split).at(-1),
  ];
  const text = expect.any(String);
  const rejoin = { action: 'rejoin', server: 'cedar', other: 'ash', why: 'otherInstance', keeps: ['ash', 'birch'] };
  expect(steps).toStrictEqual([
    { action: 'start', server: 'cedar', why: 'unreachable', text },
    { action: 'confirmGone', server: 'ash', why: 'yielding', command: 'lic recover --other-gone', text },
    { ...rejoin, command: 'lic repair cedar --join ash', text },
  ]);
});

it('a paragraph says before the commands of each alternative whose data they keep', () => {
  expect(stepsText(nextSteps(split)).match(/keep the data of [^:]*|`.*?`/g)).toEqual([
    'keep the data of cedar',
    '`lic repair ash --join cedar`',
    '`lic repair birch --join cedar`',
    'keep the data of ash and birch',
    '`lic repair cedar --join ash`',
  ]);
});

it('steps without an alternative have no heading', () => {
  const steps = nextSteps(triad(leader, standby, down));
  expect(stepLists(steps)).toStrictEqual([{ steps }]);
});

it('the first old server starts immediately, and the last keeps no other stopped', () => {
  const [first, , last] = textsOf(seenBy('cedar', [recovered()]));
  expect(first).not.toContain('only after');
  expect(last).not.toContain('Keep');
  expect(textsOf(seenBy('ash', [old('ash', 'birch'), recovered({ running: [], serving: [] })]))).toEqual([
    expect.not.stringContaining('Keep'),
  ]);
});

it('only a server that has not been seen may turn out to need no rejoin', () => {
  const [ofRunning, , ofUnseen] = textsOf(seenBy('ash', [old('ash'), recovered()]));
  expect(ofRunning).not.toContain('without data');
  expect(ofUnseen).toContain('without data');
});

it.each<[string, TriadSituation, string]>([
  ['a resync', triad(leader, empty, standby), 'birch has caught up'],
  ['an election', seenBy('ash', [old('ash'), instance(['birch', 'cedar'], { serving: [] })]), 'birch has a leader'],
  ['a link with a fault', triad(leader, { ...down, hasLinkFault: true }, standby), 'the notice about that server'],
])('a step without a command says what to look at: %s', (_, situation, text) => {
  expect(textsOf(situation)).toEqual([expect.stringContaining(text)]);
});
