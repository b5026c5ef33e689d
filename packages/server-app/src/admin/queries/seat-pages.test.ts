import type { GrantView } from '@lic/core';
import { LedgerFixture } from '@lic/core/internal/testing';
import type { Query } from '@lic/protocol';
import { expect, it } from 'vitest';
import { publicAnswer } from './public-answers.ts';
import type { Reader } from './request-filters.ts';
import { type GrantSources, grantPage } from './seat-pages.ts';

const grant = (id: string, state: GrantView['state'] = 'active'): GrantView => ({
  ...{ id, state, session: 'session', feature: 'compare', version: '1', count: 1, user: `user-${id}`, host: 'desk' },
  ...{ sinceMs: 0, leaseMs: 0, holdMs: 0, reclaim: 'lease', checkoutSeq: 1 },
});

const ledgerWith = (grants: readonly GrantView[]) => ({
  grants: () => grants.values(),
  groupsOf: (user: string) => (user.endsWith('2') ? ['design'] : []),
});

function pageOf(
  grants: readonly GrantView[],
  query: Omit<Query<'grants'>, 'verb'>,
  { role = null, seesNames = true, activity, ledger = ledgerWith(grants) }: Partial<Reader & GrantSources> = {},
) {
  const work = grantPage({ ledger, activity }, { verb: 'grants', ...query }, { role, seesNames });
  for (let steps = 1; ; steps++) {
    const step = work.next();
    if (step.done === true) return { ...step.value, steps };
  }
}

it('the cursor misses no grant while those of earlier pages end', () => {
  let left = [grant('g9'), grant('g10'), grant('g7', 'lingering'), grant('g3', 'lingering'), grant('b1', 'borrowed')];
  const seen: string[] = [];
  let after: string | undefined;
  do {
    const { rows, next } = pageOf(left, { limit: 1, after });
    left = left.filter(({ id }) => !seen.includes(id));
    seen.push(...rows.map(({ id }) => id));
    after = next;
  } while (after !== undefined);
  expect(seen).toEqual(['g9', 'g10', 'g3', 'g7', 'b1']);
});

it('searches 20 000 grants in short steps; public names come without sessions', { tags: 'slow' }, () => {
  const grants = Array.from({ length: 20_000 }, (_, n) => grant(`g${n}`));
  const { rows, total, steps } = pageOf(grants, { q: 'DESK  user-g1999', offset: 9, limit: 5 });
  expect([total, ...rows.map(({ user }) => user)]).toEqual([11, 'user-g19998', 'user-g19999']);
  expect(publicAnswer('grants', { rows }, true).rows).toEqual(rows.map(({ session: _session, ...row }) => row));
  expect(steps).toBeGreaterThan(100);
});

const idsOf = ({ rows }: { rows: readonly { id: string }[] }) => rows.map(({ id }) => id);

it('sorts 20 000 grants in short steps, with numbers in names by their value', { tags: 'slow' }, () => {
  const grants = Array.from({ length: 20_000 }, (_, n) => grant(`g${(n * 7_919) % 20_000}`));
  const page = pageOf(grants, { sort: '-user', offset: 9_999, limit: 3 });
  expect(idsOf(page)).toEqual(['g10000', 'g9999', 'g9998']);
  expect(page).not.toHaveProperty('next');
  expect(page.steps).toBeGreaterThan(500);
});

it('filters, counts and sorts by what holders are doing', () => {
  const own = (id: string) => ({ ...grant(id), session: id });
  const grants = [...['g1', 'g2', 'g3', 'g4'].map(own), { ...grant('b1', 'borrowed'), session: '' }];
  const silent = new Map(Object.entries({ g3: 31_000, g4: 50_000 }));
  const activity = { silent, idle: new Map(Object.entries({ g2: 400_000, g4: 900_000 })), endingUntil: new Map() };
  expect(pageOf(grants, { only: 'idle' }, { activity })).toMatchObject({
    rows: [{ id: 'g2', state: 'active', idleMs: 400_000 }],
    total: 1,
    counts: { all: 5, borrowed: 1, idle: 1, silent: 2 },
  });
  expect(idsOf(pageOf(grants, { only: 'borrowed' }, { activity }))).toEqual(['b1']);
  expect(idsOf(pageOf(grants, { sort: 'state' }, { activity }))).toEqual(['g4', 'g3', 'g2', 'b1', 'g1']);
  expect(pageOf(grants, { only: 'silent' })).toMatchObject({ total: 0, isActivityUnknown: true });
});

it('reveals masked names and groups neither by a filter nor by an order', () => {
  const grants = ['g2', 'g3', 'g1'].map((id) => grant(id));
  expect(pageOf(grants, { group: 'design' }, { role: 'viewer' }).rows).toMatchObject([{ groups: ['design'] }]);
  expect(idsOf(pageOf(grants, { user: 'user-g3' }))).toEqual(['g3']);
  expect(pageOf(grants, { group: 'design' }).total).toBe(0);
  expect(pageOf(grants, {}).rows[0]).not.toHaveProperty('groups');
  expect(pageOf(grants, { user: 'user-g3' }, { seesNames: false }).total).toBe(0);
  for (const sort of ['user', '-host', 'group'] as const)
    expect(idsOf(pageOf(grants, { sort }, { seesNames: false }))).toEqual(['g2', 'g3', 'g1']);
});

it('says of a shared seat that it would stay in use without its grant', () => {
  const fixture = new LedgerFixture([
    { name: 'cad', count: 1, sharedBy: ['user'] },
    { name: 'cam', count: 1 },
  ]);
  for (const [at, feature] of ['cad', 'cad', 'cam'].entries()) fixture.client(`c${at}`, { user: 'ann' }).take(feature);
  const kept = { shared: 1, lingering: 0, assigned: 0 };
  expect(pageOf([], {}, { ledger: fixture.ledger }).rows.map((row) => row.kept)).toEqual([kept, kept, undefined]);
});

it("finds a grant by its label, project or service, unless the reader can't see names", () => {
  const details = { label: 'trace-1', project: 'apollo', via: 'web' };
  const grants = [grant('g1'), { ...grant('g2'), ...details }];
  for (const q of Object.values(details)) {
    expect(pageOf(grants, { q }).rows).toMatchObject([{ id: 'g2', ...details }]);
    expect(pageOf(grants, { q }, { seesNames: false }).total).toBe(0);
  }
  const { rows } = pageOf(grants, {});
  expect(publicAnswer('grants', { rows }, true).rows[1]).toMatchObject(details);
  expect(JSON.stringify(publicAnswer('grants', { rows }, false))).not.toMatch(/trace|apollo|web/);
});

it('lists a grant once if it begins to linger during the search', () => {
  expect(idsOf(pageOf([grant('g1'), grant('g2'), grant('g1', 'lingering')], {}))).toEqual(['g1', 'g2']);
});

it('has the ledger skip all active grants once the cursor is past them', () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 3, lingerSeconds: 60 }]);
  const ann = fixture.client('ann');
  const [first, second] = [ann.take('cad'), ann.take('cad'), ann.take('cad')];
  for (const id of [first, second]) ann.checkin(id);
  const { next } = pageOf([], { limit: 2 }, { ledger: fixture.ledger });
  const read: string[] = [];
  const ledger = {
    groupsOf: () => [],
    *grants(after?: number) {
      for (const one of fixture.ledger.grants(after)) {
        read.push(one.state);
        yield one;
      }
    },
  };
  expect(idsOf(pageOf([], { from: next }, { ledger }))).toEqual([second]);
  expect(read).not.toContain('active');
});
