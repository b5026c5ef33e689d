import { describe, expect, it } from 'vitest';
import { licenseLimits } from '../license/license.ts';
import { supersededVersion } from './ledger-versions.ts';
import { ledgerLimits } from './limits.ts';
import { anyHash, LedgerRig, licenseText } from './testing/ledger-rig.ts';

const features = [{ name: 'compare', count: 1 }];
const file = (id: string, ...supersedes: string[]) =>
  licenseText(features, supersedes.length === 0 ? { id } : { id, supersedes });
const [old, successor] = [file('old'), file('new', 'old')];

/** Returns the incidents that a reload records. */
function load(rig: LedgerRig, license: string, ...others: string[]): readonly unknown[] {
  const { reply, lines } = rig.run({ kind: 'install', license, others, licenseHash: anyHash });
  expect(reply).toEqual({ kind: 'ok' });
  return lines.map(({ line }) => JSON.parse(line) as { kind: string }).filter(({ kind }) => kind === 'incident');
}

describe('a superseded license', () => {
  it('is an incident when it counts again, also long after its successor was unloaded', async () => {
    const rig = new LedgerRig(features, { license: successor });
    expect(load(rig, file('other'))).toEqual([]);
    await rig.ledger.restore(rig.ledger.snapshot());
    expect(load(rig, file('other'), old)).toMatchObject([
      { code: 'LICENSE_SUPERSEDED', text: 'License old is in force, although license new has superseded it.' },
    ]);
    await rig.ledger.restore(rig.ledger.snapshot());
    expect(rig.ledger.superseded()).toEqual([{ id: 'old', by: 'new' }]);
  });

  it('is none beside its successor, where it does not count', () => {
    const rig = new LedgerRig(features, { license: old });
    for (let times = 0; times < 2; times++) expect(load(rig, old, successor)).toEqual([]);
    expect(rig.ledger.superseded()).toEqual([]);
    expect(load(rig, old)).toHaveLength(1);
  });

  it('is remembered from its ledger version on, beginning with the licenses in force', () => {
    const rig = new LedgerRig(features, { license: successor, ledgerVersion: supersededVersion - 1 });
    expect(load(rig, old)).toEqual([]);
    load(rig, successor);
    rig.run({ kind: 'raiseVersion', ledgerVersion: supersededVersion });
    expect(load(rig, old)).toHaveLength(1);
  });

  it('is forgotten beyond the limit, the oldest first, but not while it is loaded', () => {
    const { supersedesMax } = licenseLimits;
    const { supersededMax, otherLicensesMax } = ledgerLimits;
    expect(supersededMax).toBeGreaterThan((otherLicensesMax + 1) * (supersedesMax + 1));
    const rig = new LedgerRig(features, { license: file('new', 'old', 'forgotten', 'kept') });
    const ids = Array.from({ length: supersededMax - 2 }, (_, at) => `id-${at}`);
    for (let at = 0; at < ids.length; at += supersedesMax)
      load(rig, old, file('more', ...ids.slice(at, at + supersedesMax)));
    load(rig, old, file('forgotten'), file('kept'));
    expect(rig.ledger.superseded().map(({ id }) => id)).toEqual(['old', 'kept']);
  });
});
