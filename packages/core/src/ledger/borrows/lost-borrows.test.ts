import { hourMs } from '@lic/runtime/internal/durations';
import { describe, expect, it } from 'vitest';
import { movedSeatsVersion, recoverVersion, termsVersion } from '../contract/ledger-versions.ts';
import { LedgerFixture, secretHash, sessionId, startMs, type TestFeature } from '../testing/ledger-fixture.ts';

const cad = (version: string): TestFeature => ({ name: 'cad', version, count: 2 });
const lost = {
  kind: 'acceptBorrow',
  borrow: sessionId('lost'),
  user: 'ann',
  host: 'laptop',
  feature: 'cad',
  version: '2.0',
  count: 1,
  sinceMs: startMs,
  untilMs: startMs + hourMs,
} as const;

function recovered(features: readonly TestFeature[], open = {}): LedgerFixture {
  const fixture = new LedgerFixture(features, open);
  fixture.run({ kind: 'recover' });
  return fixture;
}

const usedPools = ({ ledger }: LedgerFixture) =>
  ledger.pools().flatMap(({ feature, version, inUse }) => (inUse > 0 ? [`${feature} ${version}`] : []));

describe('a borrow that a recovery lost', () => {
  it.each([
    [['1.0', '2.0', '3.0'], ['cad 2.0']],
    [['1.0', '3.0', '4.0'], ['cad 3.0']],
    [['1.0'], []],
  ])('of version 2.0 counts, among the versions %j, in %j', (versions, pools) => {
    const fixture = recovered(versions.map(cad));
    expect(fixture.reply(lost)).toMatchObject(pools.length > 0 ? { kind: 'ok' } : { code: 'UNKNOWN_FEATURE' });
    expect(usedPools(fixture)).toEqual(pools);
  });

  it('is rejected if its version is invalid', () => {
    expect(recovered([cad('2.0')]).reply({ ...lost, version: 'two' })).toMatchObject({ code: 'UNKNOWN_FEATURE' });
  });

  it('keeps its version in a higher pool, and moves back when that version is licensed again', () => {
    const fixture = recovered([cad('3.0')]);
    fixture.run(lost);
    expect(fixture.ledger.borrow(lost.borrow)).toMatchObject({ version: '3.0', grantedVersion: '2.0' });
    fixture.install([cad('2.0'), cad('3.0')]);
    expect(usedPools(fixture)).toEqual(['cad 2.0']);
  });

  it('stays in its suite when the license adds a lower version of the suite', () => {
    const office = (version: string) => ({
      name: 'office',
      version,
      count: 1,
      suite: [{ name: 'cad', version: '3.0' }],
    });
    const fixture = recovered([office('7.0')]);
    fixture.run(lost);
    fixture.install([office('6.0'), office('7.0')]);
    expect(usedPools(fixture)).toEqual(['office 7.0']);
  });

  it('takes its seats from unused bookings, so that no draw exceeds the count', () => {
    const fixture = new LedgerFixture([cad('2.0')]);
    const booking = secretHash('job');
    fixture.client('booker').take('cad', { count: 2, booking, book: true });
    fixture.run({ kind: 'recover' });
    fixture.run({ kind: 'opened' });
    fixture.run(lost);
    expect(fixture.client('job').checkout('cad', { count: 2, booking })).toMatchObject({
      denial: { code: 'NO_SEATS' },
    });
    expect(fixture.pool('cad')).toMatchObject({ inUse: 2, booked: 1, borrowed: 1 });
  });

  it.each([{ user: 'bob' }, { host: 'desk' }])('is not accepted again for %j', (other) => {
    const fixture = recovered([cad('2.0')]);
    fixture.run(lost);
    expect(fixture.reply({ ...lost, ...other })).toMatchObject({ code: 'BORROW_ID_IN_USE' });
  });

  it.each([
    [recoverVersion, '2.0', { code: 'LEDGER_VERSION' }],
    [termsVersion, '2.0', { kind: 'ok' }],
    [movedSeatsVersion - 1, '3.0', { code: 'UNKNOWN_FEATURE' }],
    [movedSeatsVersion, '3.0', { kind: 'ok' }],
  ])('under ledger version %i, with version %s licensed, is answered %j', (ledgerVersion, version, reply) => {
    expect(recovered([cad(version)], { ledgerVersion }).reply(lost)).toMatchObject(reply);
  });
});
