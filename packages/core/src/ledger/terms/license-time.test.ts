import { dayMs, hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { ledgerLimits } from '../contract/limits.ts';
import { readSnapshot } from '../snapshot/snapshot-reader.ts';
import { LedgerFixture, startMs } from '../testing/ledger-fixture.ts';
import { expectRestoredServersAgree } from '../testing/restored-servers.ts';

const instant = (ms: number) => new Date(startMs + ms).toISOString();

describe('license time (I7)', () => {
  it('is the latest stamp, and never runs back', () => {
    const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
    const times = [500, 200, -9e9, 700.9, 0].map((ms) => {
      fixture.run({ kind: 'tick', at: startMs + ms } as never);
      return fixture.ledger.summary().licenseTimeMs - startMs;
    });
    expect(times).toEqual([500, 500, 500, 700, 700]);
    fixture.run({ kind: 'acceptTime', at: startMs + 1e10 } as never);
    expect(fixture.ledger.summary().licenseTimeMs).toBe(startMs + 1e10);
  });
});

describe('the expiry of a feature', () => {
  it('ends its grants and queue entries with the first command that reaches it', () => {
    const fixture = new LedgerFixture([
      { name: 'trial', count: 1, expiresAt: instant(5000) },
      { name: 'other', count: 1 },
    ]);
    const [a, b] = [fixture.client('a'), fixture.client('b')];
    const grant = a.take('trial');
    b.checkout('trial', { waitMs: 60_000 });
    a.take('other');
    expect(fixture.ledger.nextDeadlineMs()).toBe(startMs + 5000);
    fixture.atMs = startMs + 4999;
    expect(fixture.run({ kind: 'tick' }).events).toEqual([]);
    fixture.atMs = startMs + 5000;
    const { reply, events } = fixture.run(fixture.client('c').checkoutCommand('trial'));
    expect(reply).toMatchObject({ kind: 'denied', denial: { code: 'EXPIRED' } });
    expect(events).toMatchObject([
      { kind: 'ended', grant: { id: grant }, reason: 'expired' },
      { kind: 'unqueued', why: 'expired', entry: { session: b.session } },
      { kind: 'denied', code: 'EXPIRED' },
    ]);
    expect(b.checkout('trial', { waitMs: 60_000 }, 1)).toMatchObject({ denial: { code: 'EXPIRED' } });
    expect(a.resume('r1')).toMatchObject({ grants: [{ feature: 'other' }], ended: [{ grant, reason: 'expired' }] });
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });

  it('on a date is the end of that day, UTC', () => {
    const fixture = new LedgerFixture([{ name: 'trial', count: 1, expiresAt: '2026-06-01' }]);
    expect(fixture.pool('trial')).toMatchObject({ expiresAtMs: Date.UTC(2026, 5, 2) });
    fixture.atMs = Date.UTC(2026, 5, 2) - 1;
    fixture.client('a').take('trial');
  });

  it('leaves checkouts queued that another version can serve', () => {
    const fixture = new LedgerFixture([
      { name: 'compare', count: 1, version: '1', expiresAt: instant(5000) },
      { name: 'compare', count: 1, version: '2' },
    ]);
    const holder = fixture.client('holder');
    holder.take('compare');
    const high = holder.take('compare');
    const reply = fixture.client('a').checkout('compare', { waitMs: 60_000 });
    fixture.atMs += 5000;
    expect(fixture.run({ kind: 'tick' }).events).toMatchObject([{ kind: 'ended', reason: 'expired' }]);
    holder.checkin(high);
    const entry = reply.kind === 'queued' ? reply.entry.id : '';
    expect(fixture.reply({ kind: 'assign', entry, epoch: 1 })).toMatchObject({
      kind: 'granted',
      grant: { version: '2' },
    });
  });

  it('is processed in bounded steps, during which the feature is not granted', { tags: 'slow' }, () => {
    const holders = ledgerLimits.endsPerCommandMax + 5;
    const fixture = new LedgerFixture([{ name: 'trial', count: 'uncounted', expiresAt: instant(5000) }]);
    for (let i = 0; i < holders; i++) fixture.client(`h${i}`).take('trial');
    fixture.atMs += 5000;
    expect(fixture.run({ kind: 'tick' }).events).toHaveLength(ledgerLimits.endsPerCommandMax);
    // The remaining ends are due now, and no seat is granted meanwhile.
    expect(fixture.ledger.nextDeadlineMs()).toBe(startMs + 5000);
    const { reply, events } = fixture.run(fixture.client('late').checkoutCommand('trial'));
    expect(reply).toMatchObject({ denial: { code: 'EXPIRED' } });
    expect(events.filter(({ kind }) => kind === 'ended')).toHaveLength(5);
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });
});

describe('the beginning of a feature', () => {
  it('is a deadline, from which on it is granted', () => {
    const fixture = new LedgerFixture([{ name: 'next', count: 1, startsAt: instant(5000) }]);
    expect(fixture.ledger.nextDeadlineMs()).toBe(startMs + 5000);
    fixture.atMs += 5000;
    fixture.client('a').take('next');
    expect(fixture.ledger.nextDeadlineMs()).toBeNull();
  });
});

it('counts no running time under ledger version 15, so restored servers agree after the raise', async () => {
  const fixture = new LedgerFixture([{ name: 'cad', count: 1 }], { ledgerVersion: 15 });
  fixture.pass(hourMs);
  fixture.run({ kind: 'raiseVersion', ledgerVersion: 16 });
  await expectRestoredServersAgree(fixture);
});

it('forgets consumptions and lapsed borrows as time passes, and leaves no deadline of a past period', async () => {
  const fixture = new LedgerFixture([
    { name: 'cad', count: 1, borrow: { longestSeconds: 3600, countMax: 1 } },
    { name: 'render', count: 1, metered: 'day' },
  ]);
  const remembered = async () => {
    const { consumptions, lapsedBorrows } = await readSnapshot(fixture.ledger.snapshot());
    return [consumptions.size, lapsedBorrows.size, fixture.ledger.nextDeadlineMs()];
  };
  fixture.client('ann').borrow('cad');
  fixture.step(2 * hourMs, 'agreed');
  fixture.client('bob').consume('render');
  expect(await remembered()).toEqual([1, 1, startMs + dayMs]);
  fixture.pass(dayMs);
  expect(await remembered()).toEqual([0, 0, null]);
});
