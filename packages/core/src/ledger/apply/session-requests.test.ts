import { describe, expect, it } from 'vitest';
import { boundedDenialsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, type TestClient } from '../testing/ledger-fixture.ts';

const fixtureOf = (count = 2) => new LedgerFixture([{ name: 'compare', count }]);

describe('exactly once (I5)', () => {
  it('answers a repeat by the same grant and takes nothing more', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const first = a.checkout('compare');
    const repeat = a.checkout('compare', {}, 1);
    expect(repeat).toEqual(first);
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
  });

  it('answers a repeat of an ended checkout with ENDED and the reason, never with the old grant', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    a.take('compare');
    const grant = a.take('compare');
    a.checkin(grant);
    expect(a.checkout('compare', {}, 2)).toMatchObject({ kind: 'refused', code: 'ENDED', reason: 'checkedIn' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
  });

  it('answers a repeat of a revoked checkout by ENDED although its seats still count', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const grant = a.take('compare');
    fixture.run({ kind: 'revoke', grants: [grant], reason: 'maintenance' });
    expect(a.checkout('compare', {}, 1)).toMatchObject({ kind: 'refused', code: 'ENDED', reason: 'revoked' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
  });

  it('answers a repeat of a denied request by the same denial, though seats are free meanwhile', () => {
    const fixture = new LedgerFixture([
      { name: 'compare', count: 1 },
      { name: 'merge', count: 1 },
    ]);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    const grant = a.take('compare');
    b.take('merge');
    const denied = b.checkout('compare');
    expect(denied).toMatchObject({ kind: 'denied', denial: { code: 'NO_SEATS' } });
    a.checkin(grant);
    expect(b.checkout('compare', {}, 2)).toEqual(denied);
    expect(b.checkout('compare')).toMatchObject({ kind: 'granted' });
  });

  it('answers a repeat of a waiting checkout with its current queue position', () => {
    const fixture = fixtureOf(1);
    const [a, b, c] = [fixture.client('a'), fixture.client('b'), fixture.client('c')];
    a.take('compare');
    b.checkout('compare', { waitMs: 5000 });
    expect(c.checkout('compare', { waitMs: 5000 })).toMatchObject({ kind: 'queued', entry: { position: 2 } });
    b.cancel(1);
    expect(c.checkout('compare', { waitMs: 5000 }, 1)).toMatchObject({ kind: 'queued', entry: { position: 1 } });
    expect(fixture.ledger.summary().queued).toBe(1);
  });

  it('runs a repeated checkin, acknowledge and goodbye once', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const grant = a.take('compare');
    expect(a.checkin(grant)).toEqual({ kind: 'done', epoch: 1 });
    expect(a.checkin(grant, 2)).toEqual({ kind: 'done', epoch: 1 });
    expect(a.goodbye()).toEqual({ kind: 'done', epoch: 1 });
    expect(a.goodbye(3)).toEqual({ kind: 'done', epoch: 1 });
  });

  it('runs sequence numbers in order only, and none twice', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    a.take('compare');
    const skipping = fixture.reply({ ...a.checkoutCommand('compare'), seq: 3 });
    expect(skipping).toMatchObject({ kind: 'refused', code: 'REFUSED', message: expect.stringContaining('next is 2') });
    expect(fixture.ledger.summary().grants).toBe(1);
  });

  it('drops results that are awaited no longer: their repeats are refused', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    a.take('compare');
    a.awaited = 2;
    a.take('compare');
    expect(fixture.reply({ ...a.checkoutCommand('compare', {}, 1), epoch: 1 })).toMatchObject({ code: 'REFUSED' });
    const beyond = fixture.reply({ ...a.checkoutCommand('compare'), awaited: 4 });
    expect(beyond).toMatchObject({ code: 'REFUSED', message: expect.stringContaining('awaited') });
  });

  it('drops only those results, however far the client advances in one step', () => {
    const fixture = fixtureOf(9);
    const a = fixture.client('a');
    for (let i = 1; i <= 6; i++) a.take('compare');
    const denied = a.checkout('unknown');
    a.awaited = 7;
    a.take('compare');
    expect(a.checkout('unknown', {}, 7)).toEqual(denied);
  });

  it('remembers that a request was refused', () => {
    const fixture = fixtureOf();
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    a.take('compare');
    const foreign = b.take('compare');
    const refusal = a.checkin(foreign);
    expect(refusal).toMatchObject({ kind: 'refused', code: 'REFUSED' });
    expect(a.checkin(foreign, 2)).toEqual(refusal);
    expect(fixture.ledger.grant(foreign)).toBeDefined();
  });
});

describe("a session's first request", () => {
  it('begins it at epoch 1, before ledger version 6 also where the checkout is denied', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2 }], { ledgerVersion: boundedDenialsVersion - 1 });
    const result = fixture.run(fixture.client('a').checkoutCommand('unknown'));
    expect(result.reply).toMatchObject({ kind: 'denied', epoch: 1, denial: { code: 'UNKNOWN_FEATURE' } });
    expect(result.events).toMatchObject([
      { kind: 'sessionBegan', session: fixture.client('a').session },
      { kind: 'denied', code: 'UNKNOWN_FEATURE' },
    ]);
  });

  it('raises the epoch when it is repeated, since it may come on another connection', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const command = a.checkoutCommand('compare');
    expect(fixture.reply(command)).toMatchObject({ epoch: 1 });
    expect(fixture.reply({ ...command, attempt: 3 })).toMatchObject({ kind: 'granted', epoch: 2 });
    expect(fixture.reply({ ...command, attempt: 2 })).toMatchObject({ code: 'SUPERSEDED' });
    // The same copy proposed twice.
    expect(fixture.reply({ ...command, attempt: 3 })).toMatchObject({ kind: 'granted', epoch: 2 });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
  });

  it('stops raising the epoch once the client has used one, so a late copy unbinds nobody', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const command = a.checkoutCommand('compare');
    fixture.run(command);
    a.epoch = 1;
    a.take('compare');
    expect(fixture.reply({ ...command, attempt: 2 })).toMatchObject({ code: 'SUPERSEDED' });
    expect(a.checkout('unknown')).toMatchObject({ kind: 'denied', epoch: 1 });
  });

  it('needs the secret, and an opening', () => {
    const fixture = fixtureOf();
    const command = fixture.client('a').checkoutCommand('compare');
    const { opening, ...bare } = command as typeof command & { opening: object };
    expect(fixture.reply(bare)).toMatchObject({ code: 'REFUSED', message: expect.stringContaining('opening') });
    fixture.run({ ...command, opening });
    const other = { ...opening, secretHash: 'f'.repeat(64) } as never;
    expect(fixture.reply({ ...command, attempt: 2, opening: other })).toMatchObject({ code: 'REFUSED' });
  });

  it('is the only one that an unknown session can have', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const first = a.checkoutCommand('compare');
    const second = a.checkoutCommand('compare');
    expect(fixture.reply({ ...second, epoch: 1 })).toMatchObject({ code: 'UNKNOWN_SESSION' });
    // A client with an epoch had a session before. That has ended and was forgotten, and must not begin again.
    expect(fixture.reply({ ...first, epoch: 1 })).toMatchObject({ code: 'UNKNOWN_SESSION' });
    expect(fixture.ledger.summary().sessions).toBe(0);
  });

  it('is answered ENDED for one longest hold after the session ended, then unknown', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const first = a.checkoutCommand('compare');
    fixture.run(first);
    a.epoch = 1;
    a.goodbye();
    fixture.atMs += fixture.ledger.longestHoldMs() - 1;
    expect(fixture.reply({ ...first, attempt: 2 })).toMatchObject({ code: 'ENDED', reason: 'sessionEnded' });
    expect(a.checkin('g1')).toMatchObject({ code: 'ENDED' });
    fixture.atMs += 1;
    expect(a.checkin('g1')).toMatchObject({ code: 'UNKNOWN_SESSION' });
  });
});

describe("a session's first request that obtains nothing", () => {
  const asks = [
    ['a checkout', (client: TestClient, attempt?: number) => client.checkout('merge', {}, attempt && 1)],
    ['a borrow', (client: TestClient, attempt?: number) => client.borrow('merge', {}, attempt && 1)],
    ['a consumption', (client: TestClient, attempt?: number) => client.consume('render', {}, attempt && 1)],
  ] as const;
  const borrow = { longestSeconds: 86_400, countMax: 1 };
  const features = (count: number) => [
    { name: 'merge', count, borrow },
    { name: 'render', count, metered: 'day' as const },
    { name: 'compare', count: 1 },
  ];

  it.each(asks)('leaves no session, and a late copy of it takes nothing: %s', (_, ask) => {
    const fixture = new LedgerFixture(features(1));
    const holder = fixture.client('holder');
    const grant = holder.take('merge');
    holder.consume('render');
    const a = fixture.client('a');
    const before = fixture.ledger.summary();
    expect(ask(a)).toMatchObject({ kind: 'denied', epoch: 0 });
    expect(fixture.ledger.summary()).toEqual(before);
    holder.checkin(grant);
    fixture.install(features(2));
    const late = ask(a, 2);
    expect(late).toMatchObject({ kind: 'refused', code: 'ENDED' });
    expect(late).not.toHaveProperty('reason');
    expect(a.checkin(grant)).toMatchObject({ code: 'ENDED' });
    expect(a.goodbye()).toEqual({ kind: 'done', epoch: 0 });
    expect(fixture.ledger.summary()).toMatchObject({ sessions: 1, grants: 0 });
    expect(ask(fixture.client('b'))).not.toMatchObject({ kind: 'denied' });
  });

  it('reports the denial, without a session', () => {
    const fixture = fixtureOf();
    expect(fixture.run(fixture.client('a').checkoutCommand('unknown')).events).toMatchObject([
      { kind: 'denied', code: 'UNKNOWN_FEATURE' },
    ]);
  });

  it('also leaves no session if it is refused because its borrow was returned', () => {
    const fixture = new LedgerFixture(features(1));
    const id = 'borrow'.padEnd(22, '_');
    fixture.run({ kind: 'return', borrow: id });
    expect(fixture.client('a').borrow('merge', { borrow: id })).toMatchObject({ code: 'REFUSED' });
    expect(fixture.ledger.summary().sessions).toBe(0);
  });

  it('is not remembered for longer than a session that has ended', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    a.checkout('unknown');
    fixture.atMs += fixture.ledger.longestHoldMs();
    fixture.run({ kind: 'tick' });
    expect(a.resume('r')).toMatchObject({ code: 'UNKNOWN_SESSION' });
  });
});

describe('epochs (I6)', () => {
  it('refuses a connection with an older epoch, and runs none of its requests', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const grant = a.take('compare');
    a.resume('r1');
    expect(fixture.reply({ kind: 'checkin', ...a.envelope(), epoch: 1, grant })).toMatchObject({ code: 'SUPERSEDED' });
    expect(fixture.ledger.grant(grant)).toBeDefined();
  });
});

describe('checkin', () => {
  it('of an ended grant succeeds', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const grant = a.take('compare');
    fixture.run({ kind: 'revoke', grants: [grant], reason: 'x' });
    fixture.run({ kind: 'settle', grants: [grant] });
    expect(a.checkin(grant)).toMatchObject({ kind: 'done' });
  });

  it('of an unknown or differently spelt grant id is refused', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const grant = a.take('compare');
    for (const id of ['g0', `g0${grant.slice(1)}`, grant.slice(1), `q${grant.slice(1)}`, 'g99', 'g1e3', 'g-1', ''])
      expect(a.checkin(id)).toMatchObject({ code: 'REFUSED' });
    expect(fixture.pool('compare')).toMatchObject({ inUse: 1 });
  });
});

describe('cancel', () => {
  it('gives up the queue entry, and a repeat of the checkout does not restore it', () => {
    const fixture = fixtureOf(1);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    const grant = a.take('compare');
    b.checkout('compare', { waitMs: 5000 });
    expect(b.cancel(1)).toMatchObject({ kind: 'done' });
    expect(b.cancel(1, 2)).toMatchObject({ kind: 'done' });
    a.checkin(grant);
    expect(b.checkout('compare', { waitMs: 5000 }, 1)).toMatchObject({ code: 'REFUSED' });
    expect(fixture.ledger.summary()).toMatchObject({ grants: 0, queued: 0 });
  });

  it('says so where the seat was granted meanwhile, also when repeated', () => {
    const fixture = fixtureOf(1);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    const grant = a.take('compare');
    const queued = b.checkout('compare', { waitMs: 5000 });
    a.checkin(grant);
    fixture.run({ kind: 'assign', entry: queued.kind === 'queued' ? queued.entry.id : '', epoch: 1 });
    const answer = b.cancel(1);
    expect(answer).toMatchObject({ kind: 'granted', grant: { checkoutSeq: 1 } });
    expect(b.cancel(1, 2)).toEqual(answer);
  });

  it('names an earlier checkout', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    a.take('compare');
    expect(a.cancel(2)).toMatchObject({ code: 'REFUSED' });
  });
});
