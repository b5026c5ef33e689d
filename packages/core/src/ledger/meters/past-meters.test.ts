import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import {
  anyHash,
  LedgerFixture,
  licenseText,
  sessionId,
  startMs,
  type TestFeature,
} from '../testing/ledger-fixture.ts';
import { lowerLimits } from '../testing/lower-limits.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

type Per = 'day' | 'month';

/** Something of which a license allows three in each period. `use` takes one, and says whether that was allowed. */
interface Allowance {
  feature(per: Per): TestFeature;
  use(fixture: LedgerFixture): boolean;
}

const allowances: Readonly<Record<string, Allowance>> = {
  units: {
    feature: (metered) => ({ name: 'cad', count: 3, metered }),
    use: (fixture) => fixture.client(`c${fixture.index}`).consume('cad').kind === 'consumed',
  },
  'early returns': {
    feature: (returnsPer) => ({
      name: 'cad',
      count: 1000,
      borrow: { longestSeconds: 86_400, countMax: 1000, returnsMax: 3, returnsPer },
    }),
    use(fixture) {
      const borrow = sessionId(`b${fixture.index}-`);
      fixture.client(`c${fixture.index}`).borrow('cad', { borrow });
      return fixture.reply({ kind: 'return', borrow }).kind === 'ok';
    },
  },
  'changes of named seats': {
    feature: (per) => ({ name: 'cad', count: 1, named: { changesMax: 3, per } }),
    use(fixture) {
      if ([...fixture.ledger.namedSeats()].length === 0) fixture.run({ kind: 'name', feature: 'cad', user: 'first' });
      const [seat] = fixture.ledger.namedSeats();
      return fixture.reply({ kind: 'name', feature: 'cad', free: seat!.user, user: `u${fixture.index}` }).kind === 'ok';
    },
  },
};

describe.each(Object.entries(allowances))('steps and resets, and %s', (_, { feature, use }) => {
  /** Uses as many as are allowed, up to `most`. */
  function take(fixture: LedgerFixture, most = 9): number {
    let taken = 0;
    while (taken < most && use(fixture)) taken++;
    return taken;
  }

  /** Servers on the 10th of a month. */
  function midMonth(ledgerVersion = 16): LedgerFixture {
    const fixture = new LedgerFixture([feature('month')], { ledgerVersion });
    fixture.pass(9 * dayMs);
    return fixture;
  }

  it.each([
    ['a reset', 'agreed', false, 'month'],
    ['an undo', 'start', true, 'month'],
    ['a reset, with a daily limit', 'agreed', false, 'day'],
  ] as const)('%s gives nothing back, however often the step is repeated', (_name, step, isUndo, per) => {
    const fixture = new LedgerFixture([feature(per)]);
    fixture.pass(9 * dayMs);
    const taken = [take(fixture)];
    for (let round = 0; round < 3; round++) {
      fixture.step(25 * dayMs, step);
      taken.push(take(fixture));
      fixture.reset(25 * dayMs, { isUndo });
      taken.push(take(fixture));
    }
    // The first step can't be told from an outage, so it opens one period early. That is the next one.
    expect(taken).toEqual([3, 3, 0, 0, 0, 0, 0]);
    fixture.pass(per === 'day' ? dayMs : 25 * dayMs);
    expect(take(fixture)).toBe(0);
    fixture.pass(per === 'day' ? dayMs : 31 * dayMs);
    expect(take(fixture)).toBe(3);
  });

  it.each([25, 800])('what was used %i days ahead counts in the real month, and later months are whole', (days) => {
    const fixture = midMonth();
    take(fixture, 1);
    fixture.step(days * dayMs, 'accepted');
    take(fixture, 1);
    fixture.reset(days * dayMs);
    expect(take(fixture)).toBe(1);
    while (fixture.atMs < startMs + (9 + days) * dayMs) fixture.pass(25 * dayMs);
    expect(take(fixture)).toBe(3);
  });

  it('days of use in a wrong year count on their own days', () => {
    const fixture = new LedgerFixture([feature('day')]);
    fixture.step(800 * dayMs, 'accepted');
    for (let day = 0; day < 5; day++) {
      fixture.pass(dayMs);
      take(fixture, 2);
    }
    fixture.reset(800 * dayMs);
    expect(take(fixture)).toBe(1);
    fixture.pass(dayMs);
    expect(take(fixture)).toBe(3);
  });

  it('a reset into a period that ended long after the step finds its count', () => {
    const fixture = new LedgerFixture([feature('day')]);
    fixture.step(9 * hourMs, 'agreed');
    fixture.pass(2 * dayMs);
    take(fixture);
    fixture.pass(20 * hourMs);
    fixture.reset(9 * hourMs);
    expect(take(fixture)).toBe(0);
  });

  it('what was used under ledger version 15 stays used', () => {
    const fixture = midMonth(15);
    take(fixture, 2);
    fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
    fixture.step(25 * dayMs, 'agreed');
    take(fixture, 1);
    fixture.reset(25 * dayMs);
    expect(take(fixture)).toBe(0);
  });

  it('no order of them allows more than all periods up to the latest time that was reached', { tags: 'slow' }, () => {
    const move = fc.record({
      what: fc.constantFrom('pass', 'start', 'agreed', 'reset', 'undo'),
      hours: fc.constantFrom(1, 9, 24, 30, 72),
      most: fc.constantFrom(0, 2, 9),
    });
    fc.assert(
      fc.property(fc.array(move, { maxLength: 25, size: 'max' }), (moves) => {
        const fixture = new LedgerFixture([], {
          license: licenseText([feature('day')], { issuedAt: '2026-06-01T00:00:00Z' }),
        });
        let [taken, latestMs] = [0, startMs];
        for (const { what, hours, most } of moves) {
          if (what === 'pass') fixture.pass(hours * hourMs);
          else if (what === 'start' || what === 'agreed') fixture.step(hours * hourMs, what);
          else fixture.reset(hours * hourMs, { isUndo: what === 'undo' });
          latestMs = Math.max(latestMs, fixture.atMs);
          taken += take(fixture, most);
          expect(taken).toBeLessThanOrEqual(3 * (1 + Math.floor((latestMs - startMs) / dayMs)));
        }
      }),
      { numRuns: Number(process.env.LIC_MODEL_RUNS ?? 40) },
    );
  });
});

it('refunds units to the meter to which a reset has moved them', () => {
  const fixture = new LedgerFixture([{ name: 'render', count: 10, metered: 'day' }]);
  fixture.step(dayMs, 'start');
  fixture.client('ann').consume('render', { count: 4 });
  fixture.reset(dayMs, { isUndo: true });
  expect(fixture.pool('render')).toMatchObject({ inUse: 4 });
  fixture.run({ kind: 'return', borrow: sessionId('ann-1') });
  expect(fixture.pool('render')).toMatchObject({ inUse: 0 });
});

describe('units that a reset has moved', () => {
  const cad: TestFeature = { name: 'cad', count: 3, metered: 'day' };
  const consume = (fixture: LedgerFixture, count: number) =>
    fixture.client(`c${fixture.index}`).consume('cad', { count });

  /** The units that can still be used. */
  function useUp(fixture: LedgerFixture): number {
    let units = 0;
    while (units < 20 && consume(fixture, 1).kind === 'consumed') units++;
    return units;
  }

  it.each<[string, TestFeature, number]>([
    ['its count', cad, 0],
    ['its count and overdraft', { ...cad, overdraft: 2 }, 4],
  ])('count on the next day as far as the real day exceeds %s', (_, feature, left) => {
    const fixture = new LedgerFixture([feature]);
    consume(fixture, 3);
    fixture.step(10 * dayMs, 'accepted');
    consume(fixture, 3);
    fixture.reset(10 * dayMs);
    fixture.pass(dayMs);
    expect(useUp(fixture)).toBe(left);
    fixture.pass(dayMs);
    expect(useUp(fixture)).toBe(3 + (feature.overdraft ?? 0));
  });

  it('stay in their day if a license that began during that day allows them', () => {
    const fixture = new LedgerFixture([cad]);
    consume(fixture, 3);
    fixture.step(10 * dayMs, 'accepted');
    consume(fixture, 2);
    fixture.reset(10 * dayMs);
    fixture.install([{ ...cad, count: 5, startsAt: new Date(startMs + hourMs).toISOString() }]);
    fixture.pass(dayMs);
    expect(useUp(fixture)).toBe(5);
  });

  it('never include those of a total, which has no periods', () => {
    const fixture = new LedgerFixture([{ ...cad, metered: 'once' }]);
    fixture.step(10 * dayMs, 'accepted');
    consume(fixture, 2);
    fixture.reset(10 * dayMs);
    expect(useUp(fixture)).toBe(1);
  });

  it('are all that a day counts if its own meter was dropped, because there were too many past ones', () => {
    lowerLimits({ pastMetersMax: 0 });
    const fixture = new LedgerFixture([cad]);
    consume(fixture, 1);
    fixture.step(10 * dayMs, 'accepted');
    consume(fixture, 2);
    fixture.reset(10 * dayMs);
    expect(useUp(fixture)).toBe(1);
  });
});

describe('the meters of past periods', () => {
  const features = ['a', 'b', 'c'].map((name): TestFeature => ({ name, count: 3, metered: 'day' }));

  function used(ledgerVersion: number): LedgerFixture {
    const license = licenseText(features, { issuedAt: '2026-06-01T00:00:00Z' });
    const fixture = new LedgerFixture([], { ledgerVersion, license });
    for (const { name } of features) fixture.client(name).consume(name);
    return fixture;
  }

  async function kept({ ledger }: LedgerFixture): Promise<number[]> {
    const { meters, steps } = await readSnapshot(ledger.snapshot());
    return [meters.size, steps.metersFromMs];
  }

  it('are dropped at their end under ledger version 15, a limited number in one command', async () => {
    const fixture = used(15);
    lowerLimits({ endsPerCommandMax: 2 });
    fixture.pass(dayMs - 1);
    expect(await kept(fixture)).toEqual([3, 0]);
    fixture.pass(1);
    expect(await kept(fixture)).toEqual([1, 0]);
  });

  it('are kept after a step, as many as the limit allows', async () => {
    const fixture = used(16);
    lowerLimits({ pastMetersMax: 2 });
    fixture.step(dayMs, 'agreed');
    expect(await kept(fixture)).toEqual([2, startMs + dayMs]);
  });

  it('are all kept while the step is provisional', async () => {
    const fixture = used(16);
    lowerLimits({ pastMetersMax: 2 });
    fixture.step(dayMs, 'start');
    expect((await kept(fixture))[0]).toBe(3);
  });

  it('are dropped once no reset can return to their period', async () => {
    const fixture = used(16);
    fixture.step(dayMs, 'agreed');
    fixture.pass(dayMs - 1);
    expect((await kept(fixture))[0]).toBe(3);
    fixture.pass(1);
    expect(await kept(fixture)).toEqual([0, startMs + dayMs]);
  });
});

it('leaves no trace of a meter that ledger version 15 has dropped, so servers agree after the raise', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 3, metered: 'day' }], { ledgerVersion: 15 });
  fixture.client('ann').consume('cad');
  fixture.pass(dayMs);
  fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
  await expectRestoredServersAgree(fixture);
});

describe('the excess of a day to which a reset has moved units', () => {
  const cad: TestFeature = { name: 'cad', count: 3, metered: 'day' };
  const used = (fixture: LedgerFixture) => fixture.pool('cad')?.inUse;
  const instant = (days: number) => new Date(startMs + days * dayMs).toISOString();

  /** Servers on their first day, on which `own` units were used before a wrong step and `moved` after it. */
  function afterReset(own: number, moved: number): LedgerFixture {
    const fixture = new LedgerFixture([cad]);
    if (own > 0) fixture.client('ann').consume('cad', { count: own });
    fixture.step(10 * dayMs, 'accepted');
    if (moved > 0) fixture.client('bob').consume('cad', { count: moved });
    fixture.reset(10 * dayMs);
    return fixture;
  }

  it('is carried alike by restored servers', async () => {
    const fixture = afterReset(3, 2);
    fixture.pass(dayMs);
    expect(used(fixture)).toBe(2);
    await expectRestoredServersAgree(fixture);
  });

  it('counts once if another reset returns to that day', () => {
    const fixture = afterReset(3, 2);
    fixture.step(dayMs, 'agreed');
    fixture.reset(dayMs);
    expect(used(fixture)).toBe(5);
  });

  it('is settled when the day first ends, although it ends again under a smaller license', () => {
    const fixture = afterReset(0, 2);
    fixture.step(dayMs, 'agreed');
    fixture.reset(dayMs);
    fixture.install([{ ...cad, count: 1 }]);
    fixture.pass(dayMs);
    expect(used(fixture)).toBe(0);
  });

  it("never includes the day's own units, although the license has shrunk", () => {
    const fixture = afterReset(3, 0);
    fixture.install([{ ...cad, count: 1 }]);
    fixture.pass(dayMs);
    expect(used(fixture)).toBe(0);
  });

  it('leaves no deadline if there is none', () => {
    const fixture = afterReset(0, 3);
    fixture.pass(dayMs);
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });

  it('goes to the next day, not past a later step, if servers ran until midnight', () => {
    const fixture = afterReset(3, 2);
    fixture.step(5 * dayMs, 'agreed', dayMs);
    expect(used(fixture)).toBe(0);
    fixture.reset(4 * dayMs);
    expect(used(fixture)).toBe(2);
  });

  it('is all of them if the feature is not licensed when the day ends', () => {
    const fixture = afterReset(1, 2);
    fixture.install([{ name: 'other', count: 1 }]);
    fixture.pass(dayMs);
    fixture.install([cad]);
    expect(used(fixture)).toBe(2);
  });

  it.each([
    ['expired when the day began', { expiresAt: instant(0) }],
    ['begins when the day ends', { startsAt: instant(1) }],
  ])('is not lowered by an add-on that %s', (_, dates) => {
    const fixture = afterReset(3, 2);
    const addOn = licenseText([{ ...cad, ...dates }], { id: 'add-on' });
    const reload = { license: licenseText([cad]), others: [addOn], licenseHash: anyHash };
    expect(fixture.reply({ kind: 'install', ...reload })).toEqual({ kind: 'ok' });
    fixture.pass(dayMs);
    expect(used(fixture)).toBe(2);
  });
});
