import { describe, expect, it } from 'vitest';
import { createLedger } from '../create-ledger.ts';
import { limited } from '../testing/denial-cases.ts';
import { LedgerFixture } from '../testing/ledger-fixture.ts';
import { ledgerLimits } from './limits.ts';

const fixtureOf = (count: number | 'uncounted' = 'uncounted') => new LedgerFixture([{ name: 'compare', count }]);

describe('limits', () => {
  it('one client has a limited number of grants and queue entries', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    for (let i = 0; i < ledgerLimits.grantsPerSessionMax; i++) a.take('compare');
    expect(a.checkout('compare')).toMatchObject({ kind: 'denied', denial: { code: 'TOO_MANY_GRANTS' } });
    a.checkin(fixture.ledger.grantsOf(a.session)[0]!.id);
    a.take('compare');
  });

  it('several features in one checkout count against the limit of one client, each as a grant', () => {
    const fixture = new LedgerFixture(['compare', 'merge', 'print'].map((name) => ({ name, count: 'uncounted' })));
    const a = fixture.client('a');
    a.take('compare');
    const more = ['merge', 'print'].map((feature) => ({ feature, count: 1 }));
    const checkOut = (features: typeof more) =>
      limited('grantsPerSessionMax', 3, () => a.checkout('compare', { more: features }));
    expect(checkOut(more)).toMatchObject({ kind: 'denied', denial: { code: 'TOO_MANY_GRANTS' } });
    checkOut(more.slice(1));
    expect(fixture.ledger.grantsOf(a.session)).toHaveLength(3);
  });

  it('a queue has a limited number of entries', () => {
    const fixture = fixtureOf(1);
    fixture.client('holder').take('compare');
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    for (let i = 0; i < ledgerLimits.queuePerFeatureMax; i++) {
      const client = i % 2 === 0 ? a : b;
      expect(client.checkout('compare', { waitMs: 60_000 }).kind).toBe('queued');
    }
    const denial = { code: 'QUEUE_FULL', queued: ledgerLimits.queuePerFeatureMax };
    expect(b.checkout('compare', { waitMs: 60_000 })).toMatchObject({ kind: 'denied', denial });
  });

  it('a session remembers a limited number of results: a repeat of the oldest is refused, and not run again', () => {
    const fixture = fixtureOf();
    const a = fixture.client('a');
    const grant = a.take('compare');
    for (let i = 0; i < ledgerLimits.resultsPerSessionMax; i++) a.checkout('unknown');
    expect(a.checkout('unknown', {}, 2)).toMatchObject({ kind: 'denied' });
    a.checkout('unknown');
    expect(a.checkout('compare', {}, 2)).toMatchObject({
      code: 'REFUSED',
      message: expect.stringContaining('remembered'),
    });
    // A current grant is not a result, so it is never dropped.
    expect(a.checkout('compare', {}, 1)).toMatchObject({ kind: 'granted', grant: { id: grant } });
  });

  it('a limited number of ended sessions is remembered: the oldest is forgotten first', () => {
    const fixture = fixtureOf();
    const clients = Array.from({ length: ledgerLimits.endedSessionsMax + 1 }, (_, i) => fixture.client(`c${i}`));
    // The id of a returned borrow is remembered like that of an ended session.
    for (const { session } of clients) fixture.run({ kind: 'return', borrow: session });
    expect(clients[0]!.resume('r')).toMatchObject({ code: 'UNKNOWN_SESSION' });
    expect(clients[1]!.resume('r')).toMatchObject({ code: 'ENDED' });
  });

  it('ended sessions are remembered despite any number of denials, also after a restore', async () => {
    const fixture = fixtureOf();
    const [ended, denied] = [fixture.client('ended'), fixture.client('denied')];
    ended.take('compare');
    ended.goodbye();
    denied.checkout('unknown');
    for (let i = 2; i < ledgerLimits.endedSessionsMax; i++)
      fixture.run({ kind: 'return', borrow: fixture.client(`c${i}`).session });
    for (let i = 0; i < 100; i++) fixture.client(`d${i}`).checkout('unknown');
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(fixture.ledger.snapshot());
    fixture.client('last').checkout('unknown');
    copy.apply(fixture.index, fixture.log.at(-1)!);
    expect(copy.hash()).toBe(fixture.ledger.hash());
    expect(ended.resume('r')).toMatchObject({ code: 'ENDED', reason: 'sessionEnded' });
    expect(denied.resume('r')).toMatchObject({ code: 'UNKNOWN_SESSION' });
  });

  it('the grants in a command and the characters in a name are limited', () => {
    const fixture = fixtureOf();
    const grants = Array.from({ length: ledgerLimits.grantsPerCommandMax + 1 }, (_, i) => `g${i}`);
    expect(fixture.reply({ kind: 'settle', grants })).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
    expect(fixture.reply({ kind: 'settle', grants: grants.slice(1) })).toEqual({ kind: 'ok' });
    const command = fixture.client('a').checkoutCommand('x'.repeat(ledgerLimits.nameCharsMax + 1));
    expect(fixture.reply(command)).toMatchObject({ code: 'BAD_COMMAND' });
    const note = 'x'.repeat(ledgerLimits.noteCharsMax + 1);
    expect(fixture.reply({ kind: 'revoke', grants: ['g1'], reason: note })).toMatchObject({ code: 'BAD_COMMAND' });
  });

  it('a checkout waits at most a day', () => {
    const fixture = fixtureOf(1);
    fixture.client('holder').take('compare');
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    expect(b.checkout('compare', { waitMs: ledgerLimits.waitMsMax + 1 })).toMatchObject({
      denial: { code: 'INVALID_REQUEST' },
    });
    expect(a.checkout('compare', { waitMs: ledgerLimits.waitMsMax })).toMatchObject({ kind: 'queued' });
  });
});
