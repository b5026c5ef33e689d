import type { Usage } from '@lic/protocol/api';
import { expect, it } from 'vitest';
import { msAt, Story } from '../testing/records.ts';
import { Gauges } from '../tracking/gauges.ts';
import { type NameLimits, Names, nameLimits, othersName } from '../tracking/names.ts';
import { addStored, storeTotals } from '../tracking/stored-totals.ts';
import { Totals } from '../tracking/totals.ts';
import { quarterMs, type Tally, Tracker } from '../tracking/tracker.ts';
import { figuresOf } from './usage-figures.ts';

const span = { fromMs: msAt(0), toMs: msAt(48) };
const jobs = 10;

function reportWith(limits: Partial<NameLimits>, user?: string): Usage {
  const story = new Story()
    .license(0, { name: 'cad', count: 1 }, { name: 'sim', count: 1, named: { changesMax: 1, per: 'year' } })
    .add(0, 'policy', { text: 'policy: 1\ngroups: { late: [job9] }' });
  for (let job = 0; job < jobs; job++)
    story
      .hold([job + 1, job + 1.5], `job${job}`, 'cad', { project: `build${job}` })
      .hold([job + 1.5, job + 2], 'ann', 'cad', { host: `node${job}` })
      .deny(job + 1.6, `job${job}`, 'cad');
  story
    .add(20, 'seatNamed', { feature: 'sim', version: '1', user: 'owner' })
    .hold([20, 21], 'owner', 'sim')
    .add(22, 'queued', { place: 'q', feature: 'cad', count: 1, user: 'patient', host: 'desk' });
  const names = new Names({ limits: { ...nameLimits, ...limits }, user });
  const tracker = new Tracker({ span, totals: new Totals(span.fromMs, names) });
  for (const record of story.records) tracker.take(record);
  return figuresOf(tracker.end(span.toMs), span, { user });
}

const sumsOf = (rows: readonly { seatMs: number; grants: number }[]) =>
  rows.reduce((sum, row) => ({ seatMs: sum.seatMs + row.seatMs, grants: sum.grants + row.grants }), {
    seatMs: 0,
    grants: 0,
  });

const totalsOf = ({ users, groups, projects, pools, denials, waits }: Usage) => ({
  shares: [users, groups, projects].map(sumsOf),
  groups: groups.map(({ group, seatMs }) => [group, seatMs]),
  denials: denials.map(({ times }) => times),
  pools,
  waits,
});

it.each<[Partial<NameLimits>, Usage['folded']]>([
  [{}, undefined],
  [{ usersMax: 3 }, ['users']],
  [{ projectsMax: 3 }, ['projects']],
  [{ usesMax: 3 }, ['users', 'projects']],
  [{ useHostsMax: 3 }, ['hosts']],
  [{ hostsMax: 3 }, ['hosts']],
])('keeps the totals with the limits %j, and says that it has folded %j', (limits, folded) => {
  const usage = reportWith(limits);
  expect(usage.folded).toEqual(folded);
  expect(totalsOf(usage)).toEqual(totalsOf(reportWith({})));
});

it('lists the first users and the owners of named seats in full, and the others as one', () => {
  const { users, features } = reportWith({ usersMax: 3 });
  const grants = Object.fromEntries(users.map((row) => [row.user, row.grants]));
  expect(grants).toEqual({ ann: jobs, job0: 1, job1: 1, owner: 1, [othersName]: jobs - 2 });
  expect(features.find(({ named }) => named)?.named).toMatchObject({ owners: 1, idle: 0 });
});

it('reports a selected user exactly, however many came before', () => {
  const { users, projects, folded } = reportWith({ usersMax: 3, projectsMax: 3 }, 'JOB9');
  expect([users, projects, folded]).toMatchObject([[{ user: 'job9' }], [{ project: 'build9' }], undefined]);
});

function tallyOf(story: Story, names = new Names()) {
  const tracker = new Tracker({ span, totals: new Totals(span.fromMs, names) });
  for (const record of story.records) tracker.take(record);
  return tracker.end(span.toMs);
}

it('counts the hosts of a real user who has the name of the others', () => {
  const story = new Story().license(0, { name: 'cad', count: 1 });
  for (const at of [1, 2, 3]) story.hold([at, at + 0.5], othersName, 'cad', { host: `node${at}` });
  const { users, folded } = figuresOf(tallyOf(story), span, {});
  expect([users, folded]).toMatchObject([[{ user: othersName, hosts: 3 }], undefined]);
});

it('counts the denials of too many unlicensed features as one, unless they are selected', () => {
  const story = new Story().license(0, { name: 'cad', count: 1 });
  for (const at of [1, 2, 3, 4]) story.deny(at, 'ann', `typo${at}`, { code: 'UNKNOWN_FEATURE' });
  story.deny(5, 'ann', 'typo1', { code: 'UNKNOWN_FEATURE' }).deny(6, 'ann', 'cad');
  const limits = { ...nameLimits, featuresMax: 2 };
  const denialsIn = (tally: Tally, features?: string[]) => {
    const { denials, folded } = figuresOf(tally, span, { features });
    return [Object.fromEntries(denials.map(({ feature, times }) => [feature, times])), folded];
  };
  const expected = [{ cad: 1, typo1: 2, typo2: 1, [othersName]: 2 }, ['features']];
  expect(denialsIn(tallyOf(story, new Names({ limits })))).toEqual(expected);

  const whole = tallyOf(story);
  const fromSummary = new Totals(span.fromMs, new Names({ limits }));
  addStored(fromSummary, storeTotals(whole.totals));
  expect(denialsIn({ ...whole, totals: fromSummary })).toEqual(expected);

  const features = ['typo4'];
  expect(denialsIn(tallyOf(story, new Names({ limits, features })), features)).toEqual([{ typo4: 1 }, undefined]);
});

it('forgets the gauge of an unlicensed feature, unless somebody waits for it', () => {
  const gauges = new Gauges([]);
  gauges.open({ totals: new Totals(span.fromMs), fromMs: span.fromMs, bucketMs: quarterMs }, []);
  gauges.wanted('typo', undefined, span.fromMs);
  gauges.wanted('awaited', undefined, span.fromMs).queued++;
  gauges.tidy(span.fromMs);
  for (const left of [gauges.all, gauges.close(span.toMs)])
    expect(left.map(({ id }) => id.feature)).toEqual(['awaited']);
});
