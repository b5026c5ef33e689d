import { readFileSync } from 'node:fs';
import { generatedInput } from '@lic/testkit';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { licenseFeatureSchema } from '../license/license.ts';
import { checkCoverage } from './check-coverage.ts';
import type { Claim, Coverage } from './claim.ts';
import { type EntitlingLicense, entitlementsOf } from './entitlements.ts';
import { type PoolUse, SeatTally } from './seat-tally.ts';

interface Vector {
  name: string;
  now: string;
  licenses: EntitlingLicense[];
  steps: ({ claim: Claim; licenses?: EntitlingLicense[]; expect: object } | { release: number })[];
}

const vectors: Vector[] = JSON.parse(readFileSync(new URL('../../vectors/coverage.json', import.meta.url), 'utf8'));

/** In JSON, what is absent or infinite is null. */
function asInVectors(coverage: Coverage): unknown {
  const values = coverage.isCovered ? { ...coverage, isShared: coverage.use.share !== undefined } : coverage;
  return JSON.parse(JSON.stringify(values, (_key, value) => value ?? null));
}

describe('the published vectors', () => {
  it.each(vectors)('$name', ({ now, licenses, steps }) => {
    for (const feature of licenses.flatMap(({ features }) => features)) licenseFeatureSchema.parse(feature);
    const held = new SeatTally();
    const uses = new Map<number, PoolUse>();
    for (const [at, step] of steps.entries()) {
      if ('release' in step) {
        held.remove(uses.get(step.release)!);
        continue;
      }
      const entitlements = entitlementsOf(step.licenses ?? licenses);
      const coverage = checkCoverage(entitlements, step.claim, { nowMs: Date.parse(now), held });
      expect(asInVectors(coverage), `step ${at}`).toMatchObject(step.expect);
      if (!coverage.isCovered || step.claim.kind === 'renewal') continue;
      held.add(coverage.use);
      uses.set(at, coverage.use);
    }
  });
});

it('names both dates when a license has expired', () => {
  const features = [{ name: 'compare', version: '12.0', count: 1, expiresAt: '2020-12-31' }];
  const claim = { kind: 'renewal', answer: { feature: 'compare', version: '12.0', count: 1 } } as const;
  const context = { nowMs: Date.parse('2026-06-01T10:00:00Z'), held: new SeatTally() };
  expect(checkCoverage(entitlementsOf([{ id: 'L1', licensee: 'Contoso', features }]), claim, context)).toMatchObject({
    message: expect.stringMatching(/expired on 2020-12-31 UTC, and this machine's date is 2026-06-01 UTC/),
  });
});

it('never throws on generated input, and covers no more than the count', () => {
  const entitlements = entitlementsOf([
    { id: 'L1', licensee: 'Contoso', features: [{ name: 'compare', version: '12.0', count: 3 }] },
  ]);
  const text = (usual: string) => fc.oneof(fc.constant(usual), fc.string(), fc.constant('__proto__'));
  const seats = fc.record({ feature: text('compare'), version: text('12'), count: fc.integer({ min: 1, max: 5 }) });
  const answer = fc.tuple(seats, fc.option(seats, { nil: undefined })).map(([one, takes]) => ({ ...one, takes }));
  fc.assert(
    fc.property(seats, answer, fc.string(), (wanted, answer, releasedAt) => {
      const claim = { kind: 'grant', request: { ...wanted, countMin: 1, releasedAt }, answer } as const;
      const { isCovered } = checkCoverage(entitlements, claim, { nowMs: 0, held: new SeatTally() });
      expect(!isCovered || (answer.feature === 'compare' && answer.count <= 3)).toBe(true);
    }),
    generatedInput(process.env, 300),
  );
});

it('reads the shares of a replaced pool only once, however many grants follow', () => {
  let reads = 0;
  const shareOf = (key: string): PoolUse['share'] => ({
    get key() {
      reads += 1;
      return key;
    },
    sharersMax: Infinity,
  });
  const held = new SeatTally();
  for (let user = 0; user < 100; user++) held.add({ pool: 'old', count: 1, share: shareOf(`user-${user}`) });
  const grant = (user: string): number => {
    const use = { pool: 'new', count: 1, share: { key: user, sharersMax: Infinity } };
    const { seats } = held.with(use, (pool) => pool === 'old');
    held.add(use);
    return seats;
  };
  expect(grant('user-0')).toBe(100);
  reads = 0;
  expect([grant('ann'), grant('user-1'), grant('bob'), reads]).toEqual([101, 101, 102, 0]);
});
