import type { PoolView } from '@lic/core';
import { describe, expect, it } from 'vitest';
import type { AlertOptions } from '../../options/alert-options.ts';
import { causeOf } from '../status/acknowledgements.ts';
import { alertLimits } from './alert-registry.ts';
import { DemandWatch } from './demand-watch.ts';

const minuteMs = 60_000;
const warning = { code: 'POOL_NEARLY_FULL', id: 'POOL_NEARLY_FULL/cad 1.0' };

function pool(inUse: number, count: number, more: Partial<PoolView> = {}): PoolView {
  const free = Math.max(0, count - inUse);
  return { feature: 'cad', version: '1.0', count, inUse, free, queued: 0, expiresAtMs: null, ...more };
}

/** `stay` samples the pools once a minute, and returns the ids of the notices each time that they change. */
function watching(changes: Partial<AlertOptions> = {}) {
  let nowMs = 0;
  let current: readonly PoolView[] = [];
  let shown = '';
  const firing = new Set<string>();
  const alerts: AlertOptions = {
    channels: [],
    afterMs: minuteMs,
    ignore: [],
    poolFullMs: 30 * minuteMs,
    denials: { count: 100, withinMs: minuteMs },
    ...changes,
  };
  const watch = new DemandWatch({
    runtime: { monotonic: () => nowMs },
    clock: { stampMs: () => nowMs },
    options: { alerts: () => alerts },
    ledger: { walkPools: () => current, summary: () => ({ licenseTimeMs: nowMs }) },
  });
  const stay = (minutes: number, ...pools: readonly PoolView[]): readonly string[] => {
    const seen: string[] = [];
    current = pools;
    for (let minute = 0; minute < minutes; minute++) {
      nowMs += minuteMs;
      Array.from(watch.sample(firing));
      const ids = watch.notices().map(({ id }) => id);
      if (ids.join() !== shown) seen.push(ids.join());
      shown = ids.join();
    }
    return seen;
  };
  return { watch, stay, firing };
}

describe('the warning of a nearly full pool', () => {
  it('begins after an unbroken period above the threshold, without receivers of alerts', () => {
    const { watch, stay } = watching();
    expect([...stay(29, pool(19, 20)), ...stay(1, pool(18, 20)), ...stay(30, pool(19, 20))]).toEqual([]);
    expect(stay(1, pool(19, 20))).toEqual([warning.id]);
    expect(watch.notices()).toMatchObject([
      { feature: 'cad', text: 'cad 1.0 is nearly full: more than 90% of its available seats were in use for 30 min.' },
    ]);
  });

  it('stays the same around the threshold and up to 100%, and ends after a period below it', () => {
    const { watch, stay } = watching();
    stay(31, pool(91, 100));
    const causes = watch.notices().map(causeOf);
    for (const inUse of [90, 91, 100, 95, 100, 0, 91]) {
      expect(stay(29, pool(inUse, 100))).toEqual([]);
      expect(watch.notices().map(causeOf)).toEqual(causes);
    }
    expect(stay(30, pool(90, 100))).toEqual(['']);
    expect(watch.mayLast(warning)).toBe(false);
  });

  it.each([
    ['exactly at the threshold', pool(90, 100), 90],
    ['of two seats', pool(1, 2), 40],
    ['of nine seats with one free', pool(8, 9), 90],
    ['of named seats', pool(19, 20, { named: { seats: 9, changesLeft: 1, untilMs: 0 } }), 90],
    ['of uncounted seats', pool(900, 0, { count: 'uncounted', free: null }), 90],
    ['of metered units', pool(95, 100, { metered: 'once' }), 90],
    ['that is idle and mostly reserved', pool(0, 20, { reserved: 19 }), 90],
    ['that is fully reserved and half used', pool(10, 20, { reserved: 10, isFullyReserved: true }), 90],
  ])('is not raised for a pool %s', (_kind, view, poolNearlyFullPercent) => {
    expect(watching({ poolNearlyFullPercent }).stay(60, view)).toEqual([]);
  });

  it.each([
    ['of three seats, at a lower threshold', pool(2, 3), 66],
    ['whose only free seats are reserved', pool(10, 20, { reserved: 10 }), 90],
    ['with an overdraft', pool(19, 20, { overdraft: 10 }), 90],
  ])('is raised for a pool %s', (_kind, view, poolNearlyFullPercent) => {
    expect(watching({ poolNearlyFullPercent }).stay(60, view)).toEqual([warning.id]);
  });

  it('is about one version of a feature', () => {
    expect(watching().stay(60, pool(19, 20), pool(1, 10, { version: '2.0' }))).toEqual([warning.id]);
  });

  it.each([1, 2, 3, 9, 20])('leaves a full pool of %i seats to POOL_FULL, also as it fills and empties', (count) => {
    const { stay } = watching();
    const seen = [stay(10, pool(count - 1, count)), stay(60, pool(count, count)), stay(10, pool(count - 1, count))];
    expect(seen).toEqual([[], ['POOL_FULL/cad 1.0'], ['']]);
  });

  it('gives way to POOL_FULL without being resolved, unless that is ignored', () => {
    const { watch, stay } = watching();
    stay(31, pool(19, 20));
    expect(stay(60, pool(20, 20))).toEqual(['POOL_FULL/cad 1.0']);
    expect(watch.mayLast(warning)).toBe(true);
    expect(stay(1, pool(19, 20))).toEqual([warning.id]);
    const ignoring = watching({ ignore: ['POOL_FULL'] });
    expect([...ignoring.stay(31, pool(19, 20)), ...ignoring.stay(60, pool(20, 20))]).toEqual([warning.id]);
  });

  it('stays the same while the number of unused reserved seats changes', () => {
    const { watch, stay } = watching();
    stay(31, pool(10, 20, { reserved: 10 }));
    const causes = watch.notices().map(causeOf);
    expect(stay(29, pool(10, 20, { reserved: 5 }))).toEqual([]);
    expect(watch.notices().map(causeOf)).toEqual(causes);
  });

  it('can be ignored', () => {
    expect(watching({ ignore: [warning.code] }).stay(60, pool(19, 20))).toEqual([]);
  });

  it.each([
    ['seats are added', [pool(19, 30)]],
    ['the feature is removed', []],
  ])('ends immediately when %s', (_change, pools) => {
    const { stay } = watching();
    stay(31, pool(19, 20));
    expect(stay(1, ...pools)).toEqual(['']);
  });

  it('is continued by a restarted server, which may start during a dip', () => {
    const { watch, stay, firing } = watching();
    firing.add(warning.id);
    stay(29, pool(18, 20));
    expect(watch.mayLast(warning)).toBe(true);
    expect(stay(1, pool(19, 20))).toEqual([warning.id]);
  });

  it('is limited among many features, and a later one displaces none', { tags: 'slow' }, () => {
    const { watch, stay } = watching({ poolFullMs: 2 * minuteMs });
    const many = Array.from({ length: 2_000 }, (_, at) => pool(19, 20, { feature: `f${at}` }));
    stay(3, pool(20, 20), ...many);
    const shown = watch.notices().filter(({ code }) => code === warning.code);
    expect(shown).toHaveLength(alertLimits.firingPerCodeMax + 1);
    expect(shown.at(-1)?.text).toBe('1980 more pools are nearly full.');
    stay(3, pool(19, 20), ...many);
    expect(watch.notices().slice(0, -1)).toEqual(shown.slice(0, -1));
  });
});

it('counts the full pools that it does not list', () => {
  const { watch, stay } = watching({ poolFullMs: minuteMs });
  const many = Array.from({ length: alertLimits.firingPerCodeMax + 1 }, (_, at) => pool(1, 1, { feature: `f${at}` }));
  stay(2, ...many);
  expect(watch.notices().at(-1)).toMatchObject({ id: 'POOL_FULL/more', text: '1 more pool is full.' });
});
