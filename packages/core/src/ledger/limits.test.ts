import { describe, expect, it } from 'vitest';
import { createLedger } from './create-ledger.ts';
import { ledgerLimits } from './limits.ts';
import { LedgerRig } from './testing/ledger-rig.ts';

const rigOf = (count: number | 'uncounted' = 'uncounted') => new LedgerRig([{ name: 'compare', count }]);

describe('limits', () => {
  it('one client has a limited number of grants and queue places', () => {
    const rig = rigOf();
    const a = rig.client('a');
    for (let i = 0; i < ledgerLimits.grantsPerSessionMax; i++) a.take('compare');
    expect(a.checkout('compare')).toMatchObject({ kind: 'denied', denial: { code: 'TOO_MANY_GRANTS' } });
    a.checkin(rig.ledger.grantsOf(a.session)[0]!.id);
    a.take('compare');
  });

  it('a queue has a limited number of places', () => {
    const rig = rigOf(1);
    rig.client('holder').take('compare');
    const [a, b] = [rig.client('a'), rig.client('b')];
    for (let i = 0; i < ledgerLimits.queuePerFeatureMax; i++) {
      const client = i % 2 === 0 ? a : b;
      expect(client.checkout('compare', { waitMs: 60_000 }).kind).toBe('queued');
    }
    const denial = { code: 'QUEUE_FULL', queued: ledgerLimits.queuePerFeatureMax };
    expect(b.checkout('compare', { waitMs: 60_000 })).toMatchObject({ kind: 'denied', denial });
  });

  it('a session remembers a limited number of results: a repeat of the oldest is refused, and not run again', () => {
    const rig = rigOf();
    const a = rig.client('a');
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
    const rig = rigOf();
    const clients = Array.from({ length: ledgerLimits.endedSessionsMax + 1 }, (_, i) => rig.client(`c${i}`));
    // The id of a returned borrow is remembered like that of an ended session.
    for (const { session } of clients) rig.run({ kind: 'return', borrow: session });
    expect(clients[0]!.resume('r')).toMatchObject({ code: 'UNKNOWN_SESSION' });
    expect(clients[1]!.resume('r')).toMatchObject({ code: 'ENDED' });
  });

  it('ended sessions are remembered despite any number of denials, also after a restore', async () => {
    const rig = rigOf();
    const [ended, denied] = [rig.client('ended'), rig.client('denied')];
    ended.take('compare');
    ended.goodbye();
    denied.checkout('unknown');
    for (let i = 2; i < ledgerLimits.endedSessionsMax; i++)
      rig.run({ kind: 'return', borrow: rig.client(`c${i}`).session });
    for (let i = 0; i < 100; i++) rig.client(`d${i}`).checkout('unknown');
    const copy = createLedger({ verifyLicense: () => undefined });
    await copy.restore(rig.ledger.snapshot());
    rig.client('last').checkout('unknown');
    copy.apply(rig.index, rig.log.at(-1)!);
    expect(copy.hash()).toBe(rig.ledger.hash());
    expect(ended.resume('r')).toMatchObject({ code: 'ENDED', reason: 'sessionEnded' });
    expect(denied.resume('r')).toMatchObject({ code: 'UNKNOWN_SESSION' });
  });

  it('the grants in a command and the characters in a name are limited', () => {
    const rig = rigOf();
    const grants = Array.from({ length: ledgerLimits.grantsPerCommandMax + 1 }, (_, i) => `g${i}`);
    expect(rig.reply({ kind: 'settle', grants })).toMatchObject({ kind: 'rejected', code: 'BAD_COMMAND' });
    expect(rig.reply({ kind: 'settle', grants: grants.slice(1) })).toEqual({ kind: 'ok' });
    const command = rig.client('a').checkoutCommand('x'.repeat(ledgerLimits.nameCharsMax + 1));
    expect(rig.reply(command)).toMatchObject({ code: 'BAD_COMMAND' });
    const note = 'x'.repeat(ledgerLimits.noteCharsMax + 1);
    expect(rig.reply({ kind: 'revoke', grants: ['g1'], reason: note })).toMatchObject({ code: 'BAD_COMMAND' });
  });

  it('a checkout waits at most a day', () => {
    const rig = rigOf(1);
    rig.client('holder').take('compare');
    const [a, b] = [rig.client('a'), rig.client('b')];
    expect(b.checkout('compare', { waitMs: ledgerLimits.waitMsMax + 1 })).toMatchObject({
      denial: { code: 'INVALID_REQUEST' },
    });
    expect(a.checkout('compare', { waitMs: ledgerLimits.waitMsMax })).toMatchObject({ kind: 'queued' });
  });
});
