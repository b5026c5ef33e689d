import { type License, type LicenseFeature, sha256Hex } from '@lic/core';
import { silentLogger } from '@lic/interfaces';
import { dayMs } from '@lic/runtime/internal/durations';
import { createVirtualWorld } from '@lic/testkit';
import type { FeatureRequest } from '../../options/options.ts';
import { grantsIn } from '../../standalone/ledger-transaction.ts';
import { type Holder, updateLicense } from '../../standalone/license-store.ts';
import { onlyStore } from '../../standalone/store-chain.ts';
import { StoredLedger } from '../../standalone/stored-ledger.ts';
import { memoryStore } from '../borrow-stores.ts';

export const issuedMs = Date.parse('2026-01-01');

/** A license for code that does not verify it. */
export function unsigned(features: LicenseFeature[]): License {
  const signature = { alg: 'Ed25519', keyId: '0'.repeat(16), value: 'A'.repeat(86) } as const;
  const names = { id: 'T-1', vendor: 'acme', licensee: 'Ann' };
  return { lic: 1, ...names, issuedAt: '2026-01-01T00:00:00Z', servers: [], features, signature };
}

/** Picks from lists, the same for a seed on every platform. */
export function picker(seed: number) {
  let picks = 0;
  return <Value>(...values: readonly Value[]): Value =>
    values[Number.parseInt(sha256Hex(`${seed} ${picks++}`).slice(0, 8), 16) % values.length]!;
}

function randomCase(seed: number) {
  const pick = picker(seed);
  const pool = (name: string, version: string): LicenseFeature => ({
    name,
    version,
    count: pick<LicenseFeature['count']>(1, 1, 2, 2, 2, 3, 3, 4, 'uncounted'),
    vendorData: `${name} ${version}`,
    ...pick<object>(
      {},
      {},
      { days: 30 },
      { days: 10, graceDays: 5 },
      { days: 30, expiresAt: '2026-01-15' },
      { startsAt: '2026-01-11' },
      { supportedUntil: '2025-06-30' },
    ),
  });
  const suite = (name: string, version: string): LicenseFeature => ({
    ...pool(name, version),
    suite: ['compare', 'merge'].map((one) => ({ name: one, version: pick('2.0', '10.0') })),
  });
  const optional = [pool('compare', '10.0'), suite('office', '2.0'), suite('office', '1.0'), suite('studio', '1.0')];
  const request = (feature: string): FeatureRequest => ({
    feature,
    ...pick<object>({ count: 1 }, { count: 1 }, { count: 2 }, { count: 3, countMin: 1 }, { count: 4, countMin: 2 }),
    version: pick(undefined, undefined, '2', '9.5'),
    releasedAt: pick(undefined, '2025-06-30', '2025-06-30', '2025-07-01'),
  });
  return {
    features: [...optional.filter(() => pick(true, false)), pool('compare', '2.0')],
    firstUseMs: issuedMs,
    atMs: issuedMs + pick(0, 10 * dayMs - 1, 10 * dayMs, 15 * dayMs - 1, 15 * dayMs, 30 * dayMs),
    steps: Array.from({ length: 8 }, () => ({
      user: pick('ann', 'bob'),
      host: pick('desk', 'desk', 'desk', 'box'),
      requests: pick(['compare'], ['compare'], ['compare'], ['merge'], ['office'], ['compare', 'merge']).map(request),
    })),
  };
}

/** A random case with the ledger's decisions. With `asOthers`, earlier seats are those of clients without a ledger. */
export async function decisionCase(seed: number, asOthers = false): Promise<object> {
  const { features, firstUseMs, atMs, steps } = randomCase(seed);
  const [store, runtime] = [memoryStore(), createVirtualWorld({ seed }).runtime('desk')];
  runtime.stepWall(atMs - runtime.now());
  const holders: Record<string, Holder> = {};
  const decided = [];
  for (const [at, { requests, ...identity }] of steps.entries()) {
    if (at === 0 || asOthers)
      await updateLicense(store, 'acme T-1', async () => ({
        shared: { firstUseMs, markMs: atMs, floorMs: atMs, holders },
      }));
    const opener = { id: `${at}`, identity, machine: undefined, runtime, logger: silentLogger };
    const stored = new StoredLedger(unsigned(features), onlyStore(store), opener);
    const [first, ...more] = requests.map((one) => ({ count: 1, ...one }));
    const { reply } = await stored.transact({
      request: { kind: 'checkout', ...first!, ...(more.length > 0 && { more }) },
    });
    const seats = grantsIn(reply).map(
      ({ feature, version, count, takes, expiresAtMs, inGrace = false, vendorData }) => ({
        version,
        count,
        pool: takes ?? { feature, version, count },
        expiresAtMs,
        inGrace,
        vendorData,
      }),
    );
    holders[`other ${at}`] = { ...identity, seenMs: atMs, seats: seats.map(({ pool }) => pool) };
    decided.push({ ...identity, requests, expect: reply?.kind === 'denied' ? { code: reply.denial.code } : { seats } });
  }
  return { features, firstUseMs, atMs, steps: decided };
}
