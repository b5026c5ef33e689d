import { compareVersions } from '@lic/core';
import type { StatusReport } from '@lic/protocol';
import type { VerbResult } from '@lic/protocol/internal/api';
import type { SlurmLicense } from './slurm-licenses.ts';

type Pool = StatusReport['pools'][number];

/** A pool that can serve a booking, with its seats or tokens for one booked seat. */
export interface Source {
  readonly pool: Pool;
  readonly price: number;
}

/** What the policy says about one client, by feature. A missing feature has no rule for it. */
export type ClientRules = ReadonlyMap<string, VerbResult<'policySeats'>['clients'][number] | undefined>;

/** The seats of a license for one client. */
export interface AvailableSeats {
  /** Free, and not reserved for others. */
  readonly free: number;
  /** What the policy lets it take in addition to what it has; 0 if it is excluded. */
  readonly allowed: number;
  /** What `max` rules let it have in all. */
  readonly max: number;
}

/** The feature's own pools, and its suites and tokens. Named and metered pools can't be booked. */
export function sourcesOf(
  { feature, version }: Pick<SlurmLicense, 'feature' | 'version'>,
  pools: readonly Pool[],
): readonly Source[] {
  const fits = (one: { readonly name: string; readonly version: string }): boolean =>
    one.name === feature && (version === undefined || compareVersions(one.version, version) >= 0);
  return pools.flatMap((pool) => {
    const isPlain = fits({ name: pool.feature, version: pool.version }) || pool.suite?.some(fits) === true;
    const price = isPlain ? 1 : pool.tokens?.find(fits)?.tokens;
    return price === undefined || pool.named !== undefined || pool.metered !== undefined ? [] : [{ pool, price }];
  });
}

/** Without `rules`, the result is that of a client whom the policy does not name. */
export function availableSeats(
  feature: string,
  sources: readonly Source[],
  rules: ClientRules = new Map(),
): AvailableSeats {
  // The rules of the feature apply, and so do those of the suite or token pool that serves it.
  const limit = (kind: 'allowed' | 'max'): number => {
    const of = (name: string): number => rules.get(name)?.[kind] ?? Number.POSITIVE_INFINITY;
    return Math.min(
      of(feature),
      Math.max(0, ...sources.map(({ pool, price }) => Math.floor(of(pool.feature) / price))),
    );
  };
  return { free: freeSeats(sources, rules), allowed: limit('allowed'), max: limit('max') };
}

function freeSeats(sources: readonly Source[], rules: ClientRules): number {
  // A reservation applies to all versions of a feature together.
  const ownLeft = new Map([...rules].map(([feature, rule]) => [feature, rule?.reserved ?? 0]));
  let seats = 0;
  for (const { pool, price } of sources) {
    const own = ownLeft.get(pool.feature) ?? 0;
    const free = pool.free ?? Number.POSITIVE_INFINITY;
    const reserved = Math.min(pool.reserved ?? 0, free);
    ownLeft.set(pool.feature, Math.max(0, own - reserved));
    seats += Math.floor((free - Math.max(0, reserved - own)) / price);
  }
  return seats;
}
