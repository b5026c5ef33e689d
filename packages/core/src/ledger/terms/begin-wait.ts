import type { License } from '../../license/license.ts';
import { unpackFeatures } from '../../license/packages.ts';
import type { LedgerSettings } from '../commands/commands.ts';
import { frozenWaitVersion } from '../contract/ledger-versions.ts';
import { waitMsOf } from '../pools/closed-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { OpeningWait } from '../state/opening-wait.ts';
import { leaseOf, longestHoldUnder, longestLicensedHoldUnder } from './lease-bounds.ts';

/** Closes checkouts, because clients may hold grants that this log lacks. No name waits less than `waitMsMin`. */
export function beginWait(state: LedgerState, waitMsMin = 0): void {
  state.openingWait = state.version < frozenWaitVersion ? undefined : waitFromNow(state, waitMsMin);
  state.isOpen = false;
}

/**
 * The wait that would begin now. Each name waits for the longest hold of the pools that could serve it, also under the
 * earlier settings, and at least for what is left of a running wait, which may stem from a license with longer leases.
 * The seats of an instance that the ledger yields to are held by that instance's leases.
 */
export function waitFromNow(state: LedgerState, waitMsMin = 0): OpeningWait {
  const { openingWait: running, leases, rivals, earlierSettings } = state;
  const rivalsMs = Math.max(0, ...rivals.map((rival) => rival.waitMsMin));
  const extensionMs = Math.max(0, ...rivals.map((rival) => rival.leaseExtensionMs - state.leaseExtensionMs));
  const moreMs = Math.ceil(extensionMs * (1 + (state.settings?.drift ?? 0)));
  const leftMsOf = (name: string): number => (running === undefined ? 0 : waitMsOf(running, name) - running.waitedMs);
  const longestMs = Math.max(
    leases.longestHoldMs + moreMs,
    rivalsMs,
    running === undefined ? 0 : running.longestMs - running.waitedMs,
  );
  const shorterMs = new Map<string, number>();
  for (const name of [...state.features.keys()].sort()) {
    const { sources } = state.features.get(name)!;
    // A name that the license has dropped counts as one that is added later.
    if (sources.length === 0) continue;
    const earlierHoldMs = earlierSettings === undefined ? 0 : holdOfName(state, name, earlierSettings.longest);
    const holdMs = sources.reduce((most, { pool }) => Math.max(most, pool.holdMs), earlierHoldMs) + leases.extraHoldMs;
    const waitMs = Math.max(holdMs + moreMs, rivalsMs, leftMsOf(name), waitMsMin);
    if (waitMs < longestMs) shorterMs.set(name, waitMs);
  }
  return { longestMs, shorterMs, waitedMs: 0 };
}

/** Returns `wait`, prolonged so that it also covers the seats that were granted under `settings`. */
export function prolongedWait(state: LedgerState, wait: OpeningWait, settings: LedgerSettings): OpeningWait {
  const extraHoldMs = Math.ceil(state.leaseExtensionMs * (1 + settings.drift));
  const longestMs = Math.max(wait.longestMs, longestLicensedHoldUnder(state, settings) + extraHoldMs);
  const shorterMs = new Map<string, number>();
  for (const name of licensedNames(state).sort()) {
    const waitMs = Math.max(waitMsOf(wait, name), holdOfName(state, name, settings) + extraHoldMs);
    if (waitMs < longestMs) shorterMs.set(name, waitMs);
  }
  return { longestMs, shorterMs, waitedMs: wait.waitedMs };
}

/** The most that {@link prolongedWait} adds to the wait of any name, ms. */
export function waitShortfallMs(state: LedgerState, wait: OpeningWait, settings: LedgerSettings): number {
  const prolonged = prolongedWait(state, wait, settings);
  return licensedNames(state).reduce(
    (most, name) => Math.max(most, waitMsOf(prolonged, name) - waitMsOf(wait, name)),
    prolonged.longestMs - wait.longestMs,
  );
}

function licensedNames({ features }: LedgerState): string[] {
  return [...features.values()].filter(({ sources }) => sources.length > 0).map(({ name }) => name);
}

function holdOfName({ features }: LedgerState, name: string, settings: LedgerSettings): number {
  const pools = features.get(name)!.sources.map(({ pool }) => pool);
  return longestHoldUnder(pools, settings);
}

/**
 * The wait of the ledger versions before `frozenWaitVersion`: one longest hold for all names. The leases of single
 * features may have been shortened since it began, so they don't count.
 */
export function singleWait({ leases }: LedgerState): OpeningWait {
  return { longestMs: leases.longestHoldMs, shorterMs: new Map(), waitedMs: 0 };
}

/** Whether a wait follows the license at this ledger version, and would be shorter under this one. */
export function shortensSingleWait({ version, settings, leases }: LedgerState, license: License): boolean {
  if (version >= frozenWaitVersion || settings === null) return false;
  const longestLeaseMs = unpackFeatures(license.features).reduce(
    (most, feature) => Math.max(most, leaseOf(feature, settings)),
    leases.baseLeaseMs,
  );
  return longestLeaseMs < leases.longestLeaseMs;
}

/**
 * Whether this license would shorten the wait of a pool's name, if the wait began only after it was loaded. A name that
 * the license drops gets the longest wait.
 */
export function shortensNextWait({ licensed, settings, earlierSettings }: LedgerState, license: License): boolean {
  const next = unpackFeatures(license.features);
  const shortensUnder = (under: LedgerSettings): boolean => {
    const nextLeaseMs = new Map<string, number>();
    for (const feature of next)
      nextLeaseMs.set(feature.name, Math.max(leaseOf(feature, under), nextLeaseMs.get(feature.name) ?? 0));
    const longestMs = Math.max(leaseOf({}, under), ...nextLeaseMs.values());
    return licensed.some((pool) => leaseOf(pool, under) > (nextLeaseMs.get(pool.featureName) ?? longestMs));
  };
  return [settings, earlierSettings?.longest].some((under) => under && shortensUnder(under));
}
