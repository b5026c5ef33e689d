import { describe, expect, it } from 'vitest';
import { encodeCommand } from '../commands/command-codec.ts';
import { recordedRequestsVersion } from '../contract/ledger-versions.ts';
import { createLedger } from '../create-ledger.ts';
import { LedgerFixture, sessionId, startMs } from '../testing/ledger-fixture.ts';

const features = ['render', 'scan'].map((name) => ({ name, count: 100, metered: 'month' as const }));
const consumption = sessionId('secret');

/** The usage records of all commands so far. */
function recordsOf({ log }: LedgerFixture): Record<string, unknown>[] {
  const ledger = createLedger({ verifyLicense: () => {} });
  return log.flatMap((bytes, at) => ledger.apply(at + 1, bytes).lines.map(({ line }) => JSON.parse(line)));
}

describe('the record of a consumption', () => {
  function requestOf({ session = 'first', user = 'ann', feature = 'render', ...wanted }, id = consumption) {
    const fixture = new LedgerFixture(features);
    fixture.client(session, { user }).consume(feature, { count: 1, consumption: id, ...wanted });
    return recordsOf(fixture).at(-1)?.['request'];
  }

  it('has the same request at another instance, also in another session', () => {
    expect(requestOf({ session: 'second' })).toBe(requestOf({}));
    expect(requestOf({})).toMatch(/^[0-9a-f]{24}$/);
  });

  it('tells different requests apart, also under one key', () => {
    const others = [{ user: 'bob' }, { feature: 'scan' }, { count: 2 }].map((change) => requestOf(change));
    expect(new Set([requestOf({}), requestOf({}, sessionId('other')), ...others]).size).toBe(5);
  });
});

describe('the record of a refund', () => {
  it('names the consumption, also after its session has ended and a snapshot was restored', async () => {
    const fixture = new LedgerFixture(features);
    const ann = fixture.client('ann', { project: 'bridge' });
    const answer = ann.consume('render', { count: 10, consumption });
    fixture.client('bob').consume('render', { count: 10 });
    fixture.run({ kind: 'reclaim', session: ann.session, silentMs: 1e9 });
    const restored = createLedger({ verifyLicense: () => {} });
    await restored.restore(fixture.ledger.snapshot());
    const { lines } = restored.apply(9, encodeCommand({ kind: 'return', at: startMs + 1_000, borrow: consumption }));
    const consumed = recordsOf(fixture).find(({ kind }) => kind === 'consumed');
    const { request, host, at: since } = consumed ?? {};
    expect(lines.map(({ line }) => JSON.parse(line))).toMatchObject([
      { kind: 'unconsumed', user: 'user-ann', project: 'bridge', count: 10, request, host, since },
    ]);
    expect(JSON.stringify([consumed, lines])).not.toContain(consumption);
    expect(JSON.stringify(answer)).not.toContain(request);
  });

  it('names nobody if the units were consumed under an earlier version', () => {
    const fixture = new LedgerFixture(features, { ledgerVersion: recordedRequestsVersion - 1 });
    fixture.client('ann', { project: 'bridge' }).consume('render', { consumption });
    fixture.run({ kind: 'raiseVersion', ledgerVersion: recordedRequestsVersion });
    fixture.run({ kind: 'return', borrow: consumption });
    const units = recordsOf(fixture).filter((record) => 'count' in record);
    expect(units.map((record) => Object.keys(record).join(' '))).toEqual([
      'n at kind feature version count user host left hash',
      'n at kind feature version count hash',
    ]);
  });
});
