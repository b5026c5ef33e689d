import { dayMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { LedgerFixture } from '../testing/ledger-fixture.ts';

const endMs = Date.UTC(2026, 5, 11);

describe('days of grace', () => {
  const newFixture = () => new LedgerFixture([{ name: 'compare', count: 3, expiresAt: '2026-06-10', graceDays: 2 }]);

  it('allow checkouts after the expiry, and are flagged in grant and pool', () => {
    const fixture = newFixture();
    const before = fixture.client('a').checkout('compare');
    expect(before).toMatchObject({ kind: 'granted', grant: { state: 'active' } });
    expect(before).not.toHaveProperty('grant.inGrace');
    expect(fixture.pool('compare')).toMatchObject({ expiresAtMs: endMs, graceUntilMs: endMs + 2 * dayMs });
    expect(fixture.pool('compare')).not.toHaveProperty('inGrace');
    // This is a deadline, so that reports change even if no client asks for a seat.
    expect(fixture.ledger.nextDeadlineMs()).toBe(endMs);

    fixture.atMs = endMs;
    fixture.run({ kind: 'tick' });
    expect(fixture.pool('compare')).toMatchObject({ inGrace: true, inUse: 1, free: 2 });
    expect(fixture.client('b').checkout('compare')).toMatchObject({ kind: 'granted', grant: { inGrace: true } });
    expect([...fixture.ledger.grants()].map(({ inGrace }) => inGrace)).toEqual([undefined, true]);
  });

  it('end the held grants when they are over, and no earlier', () => {
    const fixture = newFixture();
    fixture.client('a').take('compare');
    fixture.atMs = endMs + 2 * dayMs - 1;
    fixture.client('b').take('compare');
    expect(fixture.ledger.nextDeadlineMs()).toBe(endMs + 2 * dayMs);
    fixture.atMs += 1;
    expect(fixture.run({ kind: 'tick' }).events).toMatchObject([{ reason: 'expired' }, { reason: 'expired' }]);
    expect(fixture.client('c').checkout('compare')).toMatchObject({ kind: 'denied', denial: { code: 'EXPIRED' } });
  });
});

describe('supportedUntil', () => {
  const newFixture = () => new LedgerFixture([{ name: 'compare', count: 1, supportedUntil: '2026-03-31' }]);

  it.each(['2026-03-31', '2026-03-31T23:59:59.999Z', '2020-01-01'])('covers the release of %s', (releasedAt) => {
    expect(newFixture().client('a').checkout('compare', { releasedAt })).toMatchObject({ kind: 'granted' });
  });

  it.each([undefined, '2026-04-01', '2026-04-01T00:00:00Z'])('does not cover the release of %s', (releasedAt) => {
    const request = releasedAt === undefined ? {} : { releasedAt };
    expect(newFixture().client('a').checkout('compare', request)).toMatchObject({
      kind: 'denied',
      denial: { code: 'RELEASE_NOT_COVERED', supportedUntilMs: Date.UTC(2026, 3, 1) },
    });
  });

  it('does not matter where the license names none', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 2 }]);
    expect(fixture.client('a').checkout('compare', { releasedAt: '2030-01-01' })).toMatchObject({ kind: 'granted' });
  });

  it('refuses a release that is no date', () => {
    expect(newFixture().client('a').checkout('compare', { releasedAt: 'May' })).toMatchObject({
      denial: { code: 'INVALID_REQUEST', message: expect.stringContaining('not "May"') },
    });
  });

  it('does not make others wait behind a queue entry that the pool does not cover', () => {
    const fixture = new LedgerFixture([
      { name: 'compare', version: '1.0', count: 1, supportedUntil: '2026-03-31' },
      { name: 'compare', version: '2.0', count: 1, supportedUntil: '2025-12-31' },
    ]);
    fixture.client('a').take('compare', { releasedAt: '2026-03-01' });
    expect(fixture.client('b').checkout('compare', { releasedAt: '2026-03-01', waitMs: 5000 })).toMatchObject({
      kind: 'queued',
    });
    expect(fixture.ledger.pools().map(({ queued }) => queued)).toEqual([1, 0]);
    expect(fixture.client('c').checkout('compare', { releasedAt: '2025-12-01' })).toMatchObject({
      kind: 'granted',
      grant: { version: '2.0' },
    });
    expect(fixture.ledger.assignable(() => true)).toEqual([]);
  });
});
