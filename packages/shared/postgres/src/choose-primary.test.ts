import { expect, it } from 'vitest';
import { choosePrimary, type Experience, isObviousChoice } from './choose-primary.ts';
import { Fault } from './faults.ts';
import type { Standing } from './guard.ts';
import type { Server } from './host-probe.ts';

const timelineOf = (number: number, cluster = 'main') => ({ cluster, number });

function server(address: string, timeline: Server['timeline'], standing: Partial<Standing> = {}): Server {
  return {
    host: { host: [address], connect_timeout: 3 },
    address,
    run: address,
    timeline,
    isPooled: false,
    standing: { lacksChanges: false, isRestored: false, lastChangeTimeline: 1, ...standing },
  };
}

const old = server('old', timelineOf(1));
const promoted = server('promoted', timelineOf(2));
const lossy = server('lossy', timelineOf(2), { lacksChanges: true });
const diverged = server('diverged', timelineOf(2), { lacksChanges: true, lastChangeTimeline: 2 });
const restored = server('restored', timelineOf(1), { isRestored: true });
const foreign = server('foreign', timelineOf(5, 'other'));
const unknown = server('unknown', undefined);
const secondPooler = { ...old, address: 'second pooler' };

const fresh: Experience = { current: undefined, timeline: undefined };
const using = (current: Server): Experience => ({ current, timeline: current.timeline });
const after = ({ timeline }: Server): Experience => ({ current: undefined, timeline });

it.for<[string, Server[], Experience, string]>([
  ['a new process takes the newer primary', [old, promoted], fresh, 'promoted'],
  ['a running process follows a promotion', [old, promoted], using(old), 'promoted'],
  ['no process returns to an older primary', [old], using(promoted), 'behind'],
  ['a declared restore allows an older timeline', [restored], after(promoted), 'restored'],
  ['a primary that lacks changes is refused', [lossy], after(old), 'behind'],
  ['the primary that has them is used again', [old, lossy], after(old), 'old'],
  ['two primaries with changes of their own are refused', [old, diverged], using(old), 'severalPrimaries'],
  ['timelines of different clusters decide nothing', [old, foreign], fresh, 'severalPrimaries'],
  ['an unknown timeline decides nothing', [old, unknown], fresh, 'severalPrimaries'],
  ['a running process stays if nothing shows a newer primary', [unknown, old], using(old), 'old'],
  ['two addresses of one server are no rivals', [secondPooler, old], using(old), 'old'],
])('%s', ([, primaries, experience, expected]) => {
  for (const order of [primaries, primaries.toReversed()]) {
    const choice = choosePrimary(order, experience);
    expect(choice instanceof Fault ? choice.kind : choice.address).toBe(expected);
  }
});

it('only the current server and a complete successor spare the wait for other hosts', () => {
  expect([old, promoted, lossy, secondPooler].map((one) => isObviousChoice(one, using(old)))).toEqual([
    true,
    true,
    false,
    false,
  ]);
  expect(isObviousChoice(promoted, fresh)).toBe(false);
});
