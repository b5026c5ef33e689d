import { describe, expect, it } from 'vitest';
import { licenseLimits } from '../../license/license.ts';
import { supersededVersion } from '../contract/ledger-versions.ts';
import { ledgerLimits } from '../contract/limits.ts';
import { anyHash, LedgerFixture, licenseText } from '../testing/ledger-fixture.ts';

const features = [{ name: 'compare', count: 1 }];
const file = (id: string, ...supersedes: string[]) =>
  licenseText(features, supersedes.length === 0 ? { id } : { id, supersedes });
const [old, successor] = [file('old'), file('new', 'old')];

/** Returns the incidents that a reload records. */
function load(fixture: LedgerFixture, license: string, ...others: string[]): readonly unknown[] {
  const { reply, lines } = fixture.run({ kind: 'install', license, others, licenseHash: anyHash });
  expect(reply).toEqual({ kind: 'ok' });
  return lines.map(({ line }) => JSON.parse(line) as { kind: string }).filter(({ kind }) => kind === 'incident');
}

describe('a superseded license', () => {
  it('is an incident when it counts again, also long after its successor was unloaded', async () => {
    const fixture = new LedgerFixture(features, { license: successor });
    expect(load(fixture, file('other'))).toEqual([]);
    await fixture.ledger.restore(fixture.ledger.snapshot());
    expect(load(fixture, file('other'), old)).toMatchObject([
      { code: 'LICENSE_SUPERSEDED', text: 'License old is in force, although license new has superseded it.' },
    ]);
    await fixture.ledger.restore(fixture.ledger.snapshot());
    expect(fixture.ledger.superseded()).toEqual([{ id: 'old', by: 'new' }]);
  });

  it('is not an incident beside its successor, where it does not count', () => {
    const fixture = new LedgerFixture(features, { license: old });
    for (let times = 0; times < 2; times++) expect(load(fixture, old, successor)).toEqual([]);
    expect(fixture.ledger.superseded()).toEqual([]);
    expect(load(fixture, old)).toHaveLength(1);
  });

  it('is remembered from its ledger version on, beginning with the active licenses', () => {
    const fixture = new LedgerFixture(features, { license: successor, ledgerVersion: supersededVersion - 1 });
    expect(load(fixture, old)).toEqual([]);
    load(fixture, successor);
    fixture.run({ kind: 'raiseVersion', ledgerVersion: supersededVersion });
    expect(load(fixture, old)).toHaveLength(1);
  });

  it('is forgotten beyond the limit, the oldest first, but not while it is loaded', () => {
    const { supersedesMax } = licenseLimits;
    const { supersededMax, otherLicensesMax } = ledgerLimits;
    expect(supersededMax).toBeGreaterThan((otherLicensesMax + 1) * (supersedesMax + 1));
    const fixture = new LedgerFixture(features, { license: file('new', 'old', 'forgotten', 'kept') });
    const ids = Array.from({ length: supersededMax - 2 }, (_, at) => `id-${at}`);
    for (let at = 0; at < ids.length; at += supersedesMax)
      load(fixture, old, file('more', ...ids.slice(at, at + supersedesMax)));
    load(fixture, old, file('forgotten'), file('kept'));
    expect(fixture.ledger.superseded().map(({ id }) => id)).toEqual(['old', 'kept']);
  });
});

it('remembers the hashes of the latest licenses that were active', { tags: 'slow' }, () => {
  const fixture = new LedgerFixture([{ name: 'compare', count: 1 }]);
  const hashes = Array.from({ length: ledgerLimits.formerLicensesMax + 1 }, (_, at) => `${at + 1}`.padStart(64, '0'));
  for (const licenseHash of hashes)
    fixture.run({ kind: 'install', license: fixture.ledger.licenseText()!, licenseHash });
  expect(fixture.ledger.formerLicenseHashes?.()).toEqual(hashes.slice(0, -1));
});
