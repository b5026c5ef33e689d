import type { GrantView, License, LicenseFeature, PoolView } from '@lic/core';
import type { ReloadPreview } from '@lic/protocol/internal/api';
import { expect, it } from 'vitest';
import { previewHoldersMax, previewReload, type ReloadSides } from './reload-preview.ts';

const timeMs = Date.UTC(2026, 5, 15);
type Terms = Partial<LicenseFeature> & Pick<LicenseFeature, 'count'>;

function license(features: readonly Terms[], more: Partial<License> = {}): License {
  return {
    lic: 1,
    id: 'acme-1',
    vendor: 'acme',
    licensee: 'Test',
    issuedAt: '2026-01-01T00:00:00Z',
    servers: [
      { rank: 1, name: 's1', address: 'tcp://s1:7411', key: 'ed25519:9jjZsEmTHyasQpn93so6J7Tr3ZKTr3CVjn8MxfzBLMQ' },
    ],
    features: features.map((terms) => ({ name: 'compare', version: '12.0', ...terms })),
    signature: { alg: 'Ed25519', keyId: '0123456789abcdef', value: 'A'.repeat(86) },
    ...more,
  };
}

function pool(inUse: number, more: Partial<PoolView> = {}): PoolView {
  const base = { feature: 'compare', version: '12.0', count: 10, inUse, free: 0, queued: 0, expiresAtMs: null };
  return { ...base, ...more };
}

function grant(user: string, more: Partial<GrantView> = {}): GrantView {
  return {
    id: 'g1',
    session: 's',
    feature: 'compare',
    version: '12.0',
    count: 1,
    user,
    host: 'h',
    sinceMs: 0,
    state: 'active',
    leaseMs: 1,
    holdMs: 1,
    reclaim: 'lease',
    checkoutSeq: 1,
    ...more,
  };
}

function run(work: Generator<void, ReloadPreview>): { readonly preview: ReloadPreview; readonly steps: number } {
  for (let steps = 1; ; steps++) {
    const step = work.next();
    if (step.done === true) return { preview: step.value, steps };
  }
}

function preview(before: License, after: License, more: Partial<ReloadSides> = {}): ReloadPreview {
  const sides = { before, after, timeMs, movesSeats: true, pools: [pool(4)], grants: [grant('ann')] };
  const files = { filesBefore: [before], filesAfter: [after] };
  return run(previewReload({ ...sides, ...files, ...more })).preview;
}

const active = license([{ count: 10 }]);

it('names what is added, replaced and removed', () => {
  const next = license([{ count: 10 }], { id: 'acme-2', supersedes: ['acme-1'] });
  const old = license([{ count: 1 }], { id: 'acme-0' });
  const filesBefore = [active, old];
  expect(preview(active, next, { filesBefore })).toMatchObject({
    added: ['acme-2'],
    replaced: ['acme-1'],
    removed: ['acme-0'],
    pools: [],
    holders: [],
  });
});

it('groups the features whose expiry moves, although no number of seats changes', () => {
  const names = ['compare', 'merge', 'view', 'edit'];
  const ending = (...ends: (string | undefined)[]) =>
    license(names.map((name, at) => ({ name, count: 10, ...(ends[at] === undefined ? {} : { expiresAt: ends[at] }) })));
  const pools = names.map((feature) => pool(0, { feature }));
  const before = ending('2026-12-31', '2026-12-31', undefined, '2026-12-31');
  const after = ending('2027-12-31', '2027-12-31', '2027-12-31', '2026-12-31');
  expect(preview(before, after, { pools })).toMatchObject({
    pools: [],
    endChanges: [
      { features: ['compare 12.0', 'merge 12.0'], before: '2026-12-31 UTC', after: '2027-12-31 UTC', isEarlier: false },
      { features: ['view 12.0'], before: 'permanent', after: '2027-12-31 UTC', isEarlier: true },
    ],
  });
});

it('lists the holders of a pool that becomes too small, in any spelling of its version', () => {
  expect(preview(active, license([{ version: '12', count: 3 }]))).toMatchObject({
    pools: [{ feature: 'compare', version: '12.0', before: 10, after: 3, inUse: 4, over: 1 }],
    holders: [{ user: 'ann', count: 1 }],
  });
});

it('reports that grants end if their pool is removed or expired', () => {
  const ending = [{ before: 10, after: 0, over: 4, ends: true }];
  expect(preview(active, license([{ name: 'merge', count: 1 }])).pools).toMatchObject([
    ...ending,
    { feature: 'merge', before: 0, after: 1, inUse: 0 },
  ]);
  expect(preview(active, license([{ count: 10, expiresAt: '2026-06-01' }])).pools).toMatchObject(ending);
});

it('counts the grants that end, also those that a suite no longer covers, and none for a smaller count', () => {
  const grants = [grant('ann'), grant('bob'), grant('cy', { state: 'borrowed' })];
  expect(preview(active, license([{ count: 1 }]), { grants }).grantsEnding).toBe(0);
  expect(preview(active, license([{ name: 'merge', count: 1 }]), { grants }).grantsEnding).toBe(2);
  const suiteOf = (...names: string[]) =>
    license([{ count: 10, suite: names.map((name) => ({ name, version: '12.0' })) }]);
  const takes = { feature: 'compare', version: '12.0', count: 1 };
  const ofSuite = [grant('ann', { feature: 'view', takes }), grant('bob', { feature: 'edit', takes })];
  expect(preview(suiteOf('view', 'edit'), suiteOf('view'), { grants: ofSuite })).toMatchObject({
    pools: [{ before: 10, after: 10, drops: ['edit 12.0'] }],
    holders: [{ user: 'bob' }],
    grantsEnding: 1,
  });
});

it('counts seats usable now: none of a future period, and only existing grants in a grace period', () => {
  const [later] = preview(active, license([{ count: 10, startsAt: '2026-07-01' }])).pools;
  expect(later).toEqual({ feature: 'compare', version: '12.0', before: 10, after: 0, inUse: 4, over: 4 });
  const more = license([
    { count: 5, startsAt: '2026-07-01' },
    { count: 6, expiresAt: '2026-06-10', graceDays: 14 },
  ]);
  // Uses several files, because one file can't have the same version twice.
  const files = { filesBefore: [], filesAfter: [] };
  expect(preview(active, more, files).pools).toMatchObject([{ before: 10, after: 6, over: 0, inGrace: true }]);
  const withPast = license([{ count: 10 }, { count: 2, expiresAt: '2026-06-01' }]);
  expect(preview(withPast, active, files).pools).toEqual([]);
});

it('scans the grants in steps, and names a limited number of holders', () => {
  const grants = Array.from({ length: 10_000 }, (_, at) =>
    grant(`u${at}`, { feature: at < 5_000 ? 'merge' : 'compare' }),
  );
  const after = license([{ count: 3 }]);
  const sides = { before: active, after, timeMs, movesSeats: true, pools: [pool(4)], filesBefore: [], filesAfter: [] };
  const { preview, steps } = run(previewReload({ ...sides, grants }));
  expect(preview.holders).toHaveLength(previewHoldersMax);
  expect(preview.holdersLeftOut).toBe(5_000 - previewHoldersMax);
  expect(preview.holders[0]).toMatchObject({ user: 'u5000' });
  expect(steps).toBeGreaterThan(10);
  let looked = 0;
  const counted = (function* () {
    for (const one of grants) {
      looked++;
      yield one;
    }
  })();
  const work = previewReload({ ...sides, grants: counted });
  let most = 0;
  for (let before = 0; work.next().done !== true; before = looked) most = Math.max(most, looked - before);
  expect(most).toBeLessThanOrEqual(512);
});

it('shows a new version as one pool with the version that it replaces, and ends no grant', () => {
  const [old, next] = [license([{ count: 10 }]), license([{ count: 3, version: '13.0' }])];
  expect(preview(old, next)).toMatchObject({
    pools: [{ version: '13.0', replaces: ['12.0'], before: 10, after: 3, inUse: 4, over: 1 }],
    holders: [{ user: 'ann' }],
    grantsEnding: 0,
  });
  expect(preview(old, next, { movesSeats: false }).grantsEnding).toBe(1);
  const grants = [grant('ann', { version: '13.0', grantedVersion: '12.0' }), grant('bob', { version: '13.0' })];
  const undone = preview(next, old, { pools: [pool(2, { version: '13.0' })], grants });
  expect(undone).toMatchObject({ holders: [{ user: 'bob' }], grantsEnding: 1 });
});

it('does not count a feature as dropped from a suite that covers its next version', () => {
  const suite = (version: string) => license([{ count: 10, suite: [{ name: 'mesh', version }] }]);
  expect(preview(suite('1'), suite('2')).pools).toEqual([]);
  expect(preview(suite('2'), suite('1')).pools).toMatchObject([{ drops: ['mesh 2'] }]);
});
