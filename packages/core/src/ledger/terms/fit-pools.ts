import { compareParsed, readVersion } from '../../license/feature-versions.ts';
import type { License } from '../../license/license.ts';
import { type SuppliedFeature, unpackFeatures } from '../../license/packages.ts';
import { sharingOf } from '../../license/sharing.ts';
import { featureEndMs, featureGraceEndMs, featureStartMs, featureSupportEndMs } from '../../license/validity.ts';
import { refreshLimitWaiters } from '../checkout/awaited-limits.ts';
import { refreshAwaitedPools } from '../checkout/awaited-pools.ts';
import { awaitSeats } from '../checkout/queue.ts';
import { SortedList } from '../collections/sorted-list.ts';
import type { LedgerSettings } from '../commands/commands.ts';
import { countQueued, uncountQueued } from '../policy/tallies.ts';
import { dropUnusedHolder } from '../pools/holders.ts';
import { dropUnusedFeature, dropUnusedPool, featureOf, newPool, nothingCovered } from '../pools/pools.ts';
import { coveredBy, findSources } from '../pools/source-order.ts';
import { isSpared } from '../pools/spared-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { coveredKey, type PoolPart } from '../state/pool-terms.ts';
import { compareQueued, type Pool } from '../state/records.ts';
import { formQueues } from './group-queues.ts';
import { fitLeases, fitPoolLease } from './lease-bounds.ts';

/**
 * Updates the pools from the license. A pool is identified by feature and version. A pool that the license no longer
 * names stays, *removed*, until its grants have ended or moved. A smaller count evicts nobody (I2's exception).
 */
export function fitPools(state: LedgerState, license: License, settings: LedgerSettings): void {
  for (const { checkouts: entries } of state.queued) for (const entry of entries) uncountQueued(state, entry);
  fitPoolsAndCountQueues(state, license, settings);
}

/** {@link fitPools} under a policy whose rules have not counted the queued checkouts yet. */
export function fitPoolsAndCountQueues(state: LedgerState, license: License, settings: LedgerSettings): void {
  const known = new Map<string, Pool>();
  for (const pool of state.pools.walk()) known.set(coveredKey(pool.featureName, pool.version), pool);
  for (const feature of state.features.values()) feature.pools = [];
  state.licensed = [...featuresByPool(license).values()].map((parts) => {
    const [feature] = parts;
    const version = readVersion(feature.version)!;
    const key = coveredKey(feature.name, version);
    const pool =
      known.get(key) ?? newPool({ serial: state.nextSerial(), featureName: feature.name, version, isRemoved: false });
    if (!known.delete(key)) state.add(pool);
    else if (pool.isRemoved || pool.version.text !== version.text) {
      state.touch(pool);
      pool.isRemoved = false;
      pool.version = version;
    }
    applyTerms(state, pool, parts, settings);
    featureOf(state, feature.name).pools.push(pool);
    return pool;
  });
  for (const pool of known.values()) removePool(state, pool);
  for (const pool of state.pools.walk()) pool.seatNames = state.seatNames;
  fitLeases(state, settings);
  for (const feature of state.features.values()) feature.pools.sort((a, b) => compareParsed(a.version, b.version));
  findSources(state);
  formQueues(state);
  reindexQueues(state);
  refreshLimitWaiters(state);
  for (const feature of state.features.values()) dropUnusedFeature(state, feature);
  recountPools(state);
}

/**
 * Counts the seats that are licensed now, and finds the next license time at which a pool begins or expires. It is
 * O(pools + queue entries), and runs only after such a change.
 */
export function recountPools(state: LedgerState): void {
  state.nextPoolChangeMs = Number.POSITIVE_INFINITY;
  for (const pool of state.licensed) {
    for (const { startsAtMs, expiresAtMs, endsAtMs } of pool.parts) {
      // When the licensed period expires and the grace period begins, only reports change. They still need a command.
      for (const at of [startsAtMs, expiresAtMs, endsAtMs, endsAtMs + state.steps.provisionalMs()])
        if (at > state.timeMs && at < state.nextPoolChangeMs) state.nextPoolChangeMs = at;
      if (endsAtMs <= state.timeMs) featureOf(state, pool.featureName).queue.mayHaveStranded = true;
    }
    countParts(pool, state.timeMs);
    if (isSpared(state, pool)) pool.isOver = false;
  }
  refreshAwaitedPools(state);
  state.isSweepDue = true;
  state.isRescanDue = true;
}

/** Sums the pool's parts at this license time. */
function countParts(pool: Pool, timeMs: number): void {
  const active = pool.parts.filter(({ startsAtMs, endsAtMs }) => startsAtMs <= timeMs && timeMs < endsAtMs);
  pool.isUsable = active.length > 0;
  pool.isOver = !pool.isUsable && pool.parts.some(({ endsAtMs }) => endsAtMs <= timeMs);
  // If no part is active, reports show the past or future parts.
  const shown = pool.isUsable ? active : pool.parts;
  const count = shown.reduce((sum, part) => sum + part.count, 0);
  const overdraft = Math.min(
    pool.overdraftMax,
    shown.reduce((sum, part) => sum + part.overdraft, 0),
  );
  if (pool.units !== undefined) pool.units = { per: pool.units.per, count, overdraft };
  pool.count = pool.units === undefined ? count : 0;
  pool.overdraft = pool.units === undefined ? overdraft : 0;
  const { terms } = pool.names;
  if (terms !== undefined) terms.changesMax = shown.reduce((sum, { changesMax }) => sum + changesMax, 0);
}

/** The terms of a pool, from each license file that names it. */
type PoolTerms = [SuppliedFeature, ...SuppliedFeature[]];

function featuresByPool(license: License): ReadonlyMap<string, PoolTerms> {
  const pools = new Map<string, PoolTerms>();
  for (const feature of unpackFeatures(license.features)) {
    const key = coveredKey(feature.name, readVersion(feature.version)!);
    const parts = pools.get(key);
    if (parts === undefined) pools.set(key, [feature]);
    else parts.push(feature);
  }
  return pools;
}

function applyTerms(state: LedgerState, pool: Pool, parts: PoolTerms, settings: LedgerSettings): void {
  // `combineLicenses` has checked that the parts differ only in seats and times.
  const [feature] = parts;
  pool.parts = parts.map(poolPartOf);
  pool.units = feature.metered === undefined ? undefined : { per: feature.metered, count: 0, overdraft: 0 };
  pool.expiresAtMs = Math.max(...pool.parts.map(({ expiresAtMs }) => expiresAtMs));
  pool.supportEndMs = featureSupportEndMs(feature);
  const { named, sharersMax } = feature;
  const sharing = sharingOf(feature);
  pool.sharedBy = sharing.fields;
  pool.sharersMax = sharing.sharersMax;
  pool.names.terms = named && { usesMax: sharersMax ?? Number.POSITIVE_INFINITY, per: named.per, changesMax: 0 };
  pool.vendorData = feature.vendorData;
  // The policy never widens the license. It can only lengthen lingering and lower the overdraft.
  const { policy } = state;
  const lingerMs = policy?.setting(feature.name, 'linger')?.ms ?? 0;
  pool.overdraftMax = policy?.setting(feature.name, 'overdraft')?.count ?? Number.POSITIVE_INFINITY;
  // A named seat is kept for its user anyway.
  pool.lingerMs = named ? 0 : Math.max(lingerMs, Math.round((feature.lingerSeconds ?? 0) * 1000));
  pool.minimumMs = Math.round((feature.minimumSeconds ?? 0) * 1000);
  const { borrow } = feature;
  pool.borrow =
    borrow === undefined ? undefined : { longestMs: borrow.longestSeconds * 1000, countMax: borrow.countMax };
  pool.returnLimit =
    borrow?.returnsMax === undefined ? undefined : { seatsMax: borrow.returnsMax, per: borrow.returnsPer ?? 'day' };
  pool.leaseSeconds = feature.leaseSeconds;
  fitPoolLease(pool, settings);
  pool.endsOnDisconnect = feature.reclaim === 'disconnect';
  pool.awaitsLease = parts.some(({ reclaim }) => reclaim === 'lease');
  const covered = coveredBy(feature);
  const isNarrower = [...pool.covered.keys()].some((key) => !covered.has(key));
  pool.covered = covered;
  pool.isOfTokens = feature.tokens !== undefined;
  pool.sweepFrom = isNarrower ? pool.firstGrant : undefined;
}

function poolPartOf(feature: SuppliedFeature): PoolPart {
  return {
    fromPackage: feature.fromPackage,
    count: feature.count === 'uncounted' ? Number.POSITIVE_INFINITY : feature.count,
    overdraft: feature.overdraft ?? 0,
    startsAtMs: featureStartMs(feature),
    expiresAtMs: featureEndMs(feature),
    endsAtMs: featureGraceEndMs(feature),
    changesMax: feature.named?.changesMax ?? 0,
  };
}

function removePool(state: LedgerState, pool: Pool): void {
  if (pool.isRemoved) return;
  state.touch(pool);
  pool.isRemoved = true;
  pool.count = 0;
  pool.units = undefined;
  pool.overdraft = 0;
  pool.parts = [];
  pool.isUsable = false;
  pool.isOver = false;
  pool.expiresAtMs = Number.POSITIVE_INFINITY;
  // Matches the state of a server that restores the pool from a snapshot.
  pool.leaseSeconds = undefined;
  pool.vendorData = undefined;
  pool.borrow = undefined;
  pool.returnLimit = undefined;
  pool.names.terms = undefined;
  pool.covered = nothingCovered;
  pool.waiting = 0;
  forgetWaiting(pool);
  pool.sweepFrom = pool.firstGrant;
  dropUnusedPool(state, pool);
}

/** Removes queued checkouts from the pool's holders, since new terms may change the holder keys. */
function forgetWaiting(pool: Pool): void {
  pool.awaitedBy.clear();
  pool.jointWaiting.clear();
  for (const [key, holder] of pool.holders) {
    holder.waiting = new SortedList(compareQueued);
    dropUnusedHolder(pool, key);
  }
}

/** Registers each queue entry again with the pools that could serve it and the rules that count it. */
function reindexQueues(state: LedgerState): void {
  for (const pool of state.licensed) {
    pool.waiting = 0;
    forgetWaiting(pool);
  }
  for (const queue of state.queued) {
    queue.mayHaveStranded = true;
    for (const entry of queue.checkouts) {
      countQueued(state, entry);
      awaitSeats(state, entry);
    }
  }
}
