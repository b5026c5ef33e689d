import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { encodeCommand } from '../commands/command-codec.ts';
import { createLedger } from '../create-ledger.ts';
import {
  type BorrowOptions,
  LedgerFixture,
  licenseText,
  sessionId,
  startMs,
  type TestFeature,
  testSettings,
} from '../testing/ledger-fixture.ts';

type CheckoutOptions = BorrowOptions & { readonly feature?: string; readonly host?: string };

const compare: TestFeature = {
  name: 'compare',
  count: 3,
  overdraft: 1,
  borrow: { longestSeconds: 7200, countMax: 2 },
};
/** Borrows for an hour, as a client of this name with its own session. */
const borrow = (
  fixture: LedgerFixture,
  name: string,
  { feature = 'compare', host = 'laptop', ...request }: CheckoutOptions = {},
) =>
  fixture
    .client(`${name}-${fixture.index}`, { user: name, host })
    .borrow(feature, { borrow: sessionId(name), untilMs: startMs + hourMs, ...request });
const giveBack = (borrow: string) => ({ kind: 'return' as const, borrow });

describe('borrowed seats', () => {
  it('stay taken until their expiry plus the margin, even without heartbeats', () => {
    const fixture = new LedgerFixture([compare]);
    expect(borrow(fixture, 'ann')).toMatchObject({
      kind: 'borrowed',
      borrow: { state: 'borrowed', session: '', count: 1, untilMs: startMs + hourMs },
    });
    expect(fixture.ledger.nextDeadlineMs()).toBe(startMs + hourMs + 600_000);
    fixture.atMs += hourMs + 599_999;
    fixture.run({ kind: 'tick' });
    expect(fixture.pool('compare')?.inUse).toBe(1);
    fixture.atMs += 1;
    expect(fixture.run({ kind: 'tick' }).events).toMatchObject([{ kind: 'borrowEnded', reason: 'expired' }]);
    expect(fixture.pool('compare')?.inUse).toBe(0);
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });

  it('are taken once, however often the same borrow is asked for', () => {
    const fixture = new LedgerFixture([compare]);
    const first = borrow(fixture, 'ann');
    fixture.atMs += 1000;
    expect(borrow(fixture, 'ann')).toEqual(first);
    expect(fixture.pool('compare')?.inUse).toBe(1);
    expect(borrow(fixture, 'ann', { host: 'other' })).toMatchObject({ kind: 'refused', code: 'REFUSED' });
  });

  it('are free immediately when they are returned, and go to the queue', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, borrow: compare.borrow! }]);
    borrow(fixture, 'ann');
    fixture.client('bob').checkout('compare', { waitMs: 5000 });
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
    expect(fixture.reply(giveBack(sessionId('ann')))).toEqual({ kind: 'ok' });
    expect(fixture.ledger.assignable(() => true)).toHaveLength(1);
    expect(fixture.reply(giveBack(sessionId('ann')))).toEqual({ kind: 'ok' });
    expect(borrow(fixture, 'cem')).toMatchObject({ denial: { code: 'NO_SEATS' } });
  });

  it('can be returned by an administrator, by the id in reports', () => {
    const fixture = new LedgerFixture([compare]);
    borrow(fixture, 'ann');
    const [shown] = [...fixture.ledger.grants()];
    expect(JSON.stringify(shown)).not.toContain(sessionId('ann'));
    fixture.run(giveBack(shown!.id));
    expect(fixture.pool('compare')?.inUse).toBe(0);
  });

  it("are denied beyond the license's borrowing terms, and never come from the overdraft", () => {
    const fixture = new LedgerFixture([compare, { name: 'merge', count: 1 }]);
    const codeOf = (changes: CheckoutOptions, name = 'ann') => {
      const reply = borrow(fixture, name, changes);
      return reply.kind === 'denied' ? reply.denial.code : reply.kind;
    };
    expect(codeOf({ feature: 'merge' })).toBe('BORROW_NOT_LICENSED');
    expect(codeOf({ feature: 'gone' })).toBe('UNKNOWN_FEATURE');
    expect(codeOf({ untilMs: startMs + 2 * hourMs + 1 })).toBe('BORROW_TOO_LONG');
    expect(codeOf({ untilMs: startMs })).toBe('INVALID_REQUEST');
    expect(codeOf({ count: 3 })).toBe('BORROW_LIMIT');
    fixture.client('a').take('compare', { count: 3 });
    expect(codeOf({})).toBe('NO_SEATS');
  });

  it('expire with the license at the latest, and outlive the removal of their pool as other seats do', () => {
    const endMs = startMs + hourMs / 2;
    const fixture = new LedgerFixture([
      { ...compare, expiresAt: new Date(endMs).toISOString() },
      { name: 'x', count: 1 },
    ]);
    expect(borrow(fixture, 'ann')).toMatchObject({ borrow: { untilMs: endMs } });
    fixture.run({ kind: 'install', license: licenseText([{ name: 'x', count: 1 }]), licenseHash: '1'.repeat(64) });
    expect(fixture.pool('compare')).toMatchObject({ count: 0, inUse: 1 });
    fixture.atMs = endMs + 600_000;
    fixture.run({ kind: 'tick' });
    expect(fixture.pool('compare')).toBeUndefined();
  });

  it('obey the policy: its limits, and who may have the feature at all', () => {
    const fixture = new LedgerFixture([{ ...compare, count: 10, borrow: { longestSeconds: 7200, countMax: 10 } }]);
    const rule = { feature: 'compare', kind: 'borrow' as const };
    const rules = [
      { ...rule, line: 2, borrow: { longestMs: hourMs, countMax: 2, keep: 8 } },
      { line: 3, feature: 'compare', kind: 'exclude' as const, by: 'user' as const, name: 'eve' },
      { line: 4, feature: 'compare', kind: 'max' as const, by: 'user' as const, name: 'ann', count: 1 },
    ];
    fixture.run({ kind: 'policy', text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } });
    const denied = (code: string, line: number) => ({
      denial: { code, rule: { source: 'policy', where: `line ${line}` } },
    });
    expect(borrow(fixture, 'bob', { untilMs: startMs + hourMs + 1 })).toMatchObject(denied('BORROW_TOO_LONG', 2));
    expect(borrow(fixture, 'bob', { count: 3 })).toMatchObject(denied('BORROW_LIMIT', 2));
    expect(borrow(fixture, 'eve')).toMatchObject(denied('EXCLUDED', 3));
    expect(borrow(fixture, 'ann')).toMatchObject({ kind: 'borrowed' });
    expect(borrow(fixture, 'ann', { borrow: sessionId('ann-2') })).toMatchObject(denied('MAX_REACHED', 4));
    fixture.client('held').take('compare');
    // With one more seat taken, eight are free. Another borrow would leave only seven.
    expect(borrow(fixture, 'bob')).toMatchObject(denied('BORROW_LIMIT', 2));
    fixture.run(giveBack(sessionId('ann')));
    expect(borrow(fixture, 'ann', { borrow: sessionId('ann-2') })).toMatchObject({ kind: 'borrowed' });
  });

  it('are idempotent: a denial stays a denial, and a late copy does not retake a returned seat', () => {
    const fixture = new LedgerFixture([
      { name: 'compare', count: 1, borrow: compare.borrow! },
      { name: 'merge', count: 1 },
    ]);
    const ann = fixture.client('ann');
    ann.take('merge');
    const taken = fixture.client('bob').take('compare');
    const denied = ann.borrow('compare', { borrow: sessionId('one') });
    expect(denied).toMatchObject({ denial: { code: 'NO_SEATS' } });
    const bob = fixture.ledger.grant(taken)!;
    fixture.run({ kind: 'revoke', grants: [bob.id], reason: '' });
    fixture.run({ kind: 'settle', grants: [bob.id] });
    expect(ann.borrow('compare', { borrow: sessionId('one') }, 2)).toMatchObject({ denial: { code: 'NO_SEATS' } });
    const first = ann.borrow('compare', { borrow: sessionId('two') });
    expect(ann.borrow('compare', { borrow: sessionId('two') }, 3)).toEqual(first);
    fixture.run(giveBack(sessionId('two')));
    // Repeats from the same session, from another session, and one that was delayed until after the return.
    expect(ann.borrow('compare', { borrow: sessionId('two') }, 3)).toMatchObject({ kind: 'refused', code: 'ENDED' });
    expect(borrow(fixture, 'two', { host: 'x' })).toMatchObject({ kind: 'refused', code: 'REFUSED' });
    fixture.run(giveBack(sessionId('never')));
    expect(borrow(fixture, 'never')).toMatchObject({ kind: 'refused', code: 'REFUSED' });
    expect(fixture.pool('compare')?.inUse).toBe(0);
  });

  it('count for policy rules like held seats, however a rule names their holder', async () => {
    const fixture = new LedgerFixture([{ ...compare, count: 10, borrow: { longestSeconds: 7200, countMax: 10 } }]);
    const max = { feature: 'compare', kind: 'max' as const, count: 2 };
    const rules = [
      { ...max, line: 2, by: 'project' as const, name: 'bridge' },
      { ...max, line: 3, by: 'address' as const, name: '10.0.0.0/8' },
      { ...max, line: 4, by: 'display' as const, name: ':0' },
    ];
    const policy = { kind: 'policy' as const, text: 'policy: 1', document: { groups: {}, hostGroups: {}, rules } };
    const ask = (name: string, who: object, request: BorrowOptions) =>
      fixture.client(`${name}-${fixture.index}`, { user: name, host: 'laptop', ...who }).borrow('compare', request);
    const ends = { untilMs: startMs + hourMs };
    // These borrows precede the policy, which must still count them.
    ask('ann', { project: 'bridge' }, { ...ends, count: 2, borrow: sessionId('bridge') });
    fixture.run(policy);
    ask('bob', {}, { ...ends, count: 2, address: '10.1.2.3' });
    ask('cem', {}, { ...ends, count: 2, display: ':0' });
    const denied = (line: number) => ({ denial: { code: 'MAX_REACHED', rule: { where: `line ${line}` } } });
    await fixture.ledger.restore(fixture.ledger.snapshot());
    expect(ask('dee', { project: 'bridge' }, ends)).toMatchObject(denied(2));
    expect(ask('dee', {}, { ...ends, address: '10.9.9.9' })).toMatchObject(denied(3));
    expect(ask('dee', {}, { ...ends, display: ':0' })).toMatchObject(denied(4));
    expect(fixture.client('eve', { project: 'bridge' }).checkout('compare')).toMatchObject(denied(2));
    fixture.run(giveBack(sessionId('bridge')));
    expect(ask('dee', { project: 'bridge' }, ends)).toMatchObject({ kind: 'borrowed' });
  });

  it('that a recovery lost count again until they expire, even above the licensed count', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, borrow: compare.borrow! }]);
    const lost = {
      kind: 'acceptBorrow' as const,
      borrow: sessionId('lost'),
      user: 'ann',
      host: 'laptop',
      feature: 'compare',
      version: '1.0',
      count: 1,
      sinceMs: startMs,
      untilMs: startMs + hourMs,
    };
    expect(fixture.reply(lost)).toMatchObject({ kind: 'rejected', code: 'BORROW_NOT_LOST' });
    fixture.client('bob').take('compare');
    fixture.atMs += 1000;
    fixture.run({ kind: 'recover' });
    expect(fixture.reply({ ...lost, feature: 'gone' })).toMatchObject({ code: 'UNKNOWN_FEATURE' });
    expect([fixture.reply(lost), fixture.reply(lost)]).toEqual([{ kind: 'ok' }, { kind: 'ok' }]);
    expect(fixture.reply({ ...lost, host: 'other' })).toMatchObject({ code: 'BORROW_ID_IN_USE' });
    expect(fixture.pool('compare')).toMatchObject({ count: 1, inUse: 2, free: 0 });
    expect(fixture.ledger.borrow(sessionId('lost'))).toMatchObject({
      state: 'borrowed',
      user: 'ann',
      untilMs: startMs + hourMs,
    });
    expect(fixture.ledger.borrow('b999')).toBeUndefined();
    // A delayed copy of the presented borrow must take no seats after the return.
    fixture.run(giveBack(sessionId('lost')));
    expect(fixture.reply(lost)).toMatchObject({ kind: 'rejected', code: 'BORROW_RETURNED' });
    expect(fixture.pool('compare')?.inUse).toBe(1);
    fixture.atMs = startMs + hourMs + 600_000;
    expect(fixture.reply({ ...lost, borrow: sessionId('over') })).toEqual({ kind: 'ok' });
    expect(fixture.pool('compare')?.inUse).toBe(1);
  });

  it('do not pass queued checkouts, unless the leader allows it', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, borrow: compare.borrow! }]);
    const held = fixture.client('bob').take('compare');
    fixture.client('cem').checkout('compare', { waitMs: 60_000 });
    fixture.run({ kind: 'revoke', grants: [held], reason: '' });
    fixture.run({ kind: 'settle', grants: [held] });
    expect(borrow(fixture, 'dee')).toMatchObject({ denial: { code: 'NO_SEATS', queued: 1 } });
    expect(borrow(fixture, 'eve', { pastQueue: true })).toMatchObject({ kind: 'borrowed' });
  });

  it('are listed among the holders in a denial, with the latest time at which they become free', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1, borrow: compare.borrow! }]);
    borrow(fixture, 'ann');
    expect(fixture.client('bob').checkout('compare')).toMatchObject({
      denial: {
        code: 'NO_SEATS',
        holders: [{ user: 'ann', host: 'laptop', count: 1, sinceMs: startMs }],
        earliestMs: startMs + hourMs + 600_000,
      },
    });
  });

  it("may be returned under a session's id without servers disagreeing about that session's end", async () => {
    const fixture = new LedgerFixture([compare]);
    const ann = fixture.client('ann');
    ann.take('compare');
    fixture.run(giveBack(ann.session));
    fixture.atMs += 30_000;
    fixture.run({ kind: 'reclaim', session: ann.session, silentMs: hourMs });
    // The returned borrow is forgotten by now, but the session is not.
    fixture.atMs += 40_000;
    fixture.run({ kind: 'tick' });
    const restored = createLedger({ verifyLicense: () => undefined });
    await restored.restore(fixture.ledger.snapshot());
    const late = encodeCommand({ kind: 'checkin', ...ann.envelope(), grant: 'g1', at: fixture.atMs });
    const reply = fixture.ledger.apply(fixture.index + 1, late);
    expect(reply).toMatchObject({ reply: { kind: 'refused', code: 'ENDED', reason: 'reclaimed' } });
    expect(restored.apply(fixture.index + 1, late)).toEqual(reply);
  });

  it('survive a snapshot, and are rejected where a server may not know them', async () => {
    const fixture = new LedgerFixture([compare], { settings: { ...testSettings, borrowMarginMs: 5000 } });
    borrow(fixture, 'ann');
    const [before, hash, deadlineMs] = [
      [...fixture.ledger.grants()],
      fixture.ledger.hash(),
      fixture.ledger.nextDeadlineMs(),
    ];
    await fixture.ledger.restore(fixture.ledger.snapshot());
    expect([...fixture.ledger.grants()]).toEqual(before);
    expect([fixture.ledger.hash(), fixture.ledger.nextDeadlineMs()]).toEqual([hash, deadlineMs]);
    expect(deadlineMs).toBe(startMs + hourMs + 5000);
    const old = new LedgerFixture([{ name: 'compare', count: 1 }], { ledgerVersion: 2 });
    expect(borrow(old, 'ann')).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
    expect(old.reply(giveBack(sessionId('ann')))).toMatchObject({ kind: 'rejected', code: 'LEDGER_VERSION' });
  });
});

it('names the longest borrow of all versions if none allows the duration', () => {
  const fixture = new LedgerFixture([
    compare,
    { ...compare, version: '2', borrow: { longestSeconds: 60, countMax: 2 } },
  ]);
  expect(borrow(fixture, 'ann', { untilMs: startMs + 3 * hourMs })).toMatchObject({
    denial: { code: 'BORROW_TOO_LONG', message: expect.stringContaining('for 7200 s') },
  });
});
