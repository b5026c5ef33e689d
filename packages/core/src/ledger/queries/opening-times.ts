import type { License } from '../../license/license.ts';
import type { LedgerSettings } from '../commands/commands.ts';
import { changedSettingsVersion, frozenWaitVersion } from '../contract/ledger-versions.ts';
import { isWaitingToOpen, waitMsOf } from '../pools/closed-pools.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { OpeningWait } from '../state/opening-wait.ts';
import type { Feature } from '../state/records.ts';
import {
  prolongedWait,
  shortensNextWait,
  shortensSingleWait,
  singleWait,
  waitFromNow,
  waitShortfallMs,
} from '../terms/begin-wait.ts';

/** When the features open for checkouts, in ms from now. */
export interface OpeningTimes {
  /** The features that open before the others, the earliest first. Those that are open already have `inMs` 0. */
  readonly earlier: readonly { readonly inMs: number; readonly features: readonly string[] }[];
  /** When all other features open, including those that a later license adds. */
  readonly othersInMs: number;
}

/** The ledger's views of the wait after forming or a recovery. `waitedMs` may be ahead of the committed time. */
export interface OpeningViews {
  /** The running wait. Undefined if checkouts are open, and before ledger version 15. */
  openingWait(): OpeningWait | undefined;
  /** Whether the committed wait of this feature, suite or token pool is not over. */
  isWaitingToOpen(name: string): boolean;
  /** When the features open. Call it only while checkouts are closed. O(pools). */
  openingTimes(waitedMs: number): OpeningTimes;
  /** When the features would open after a recovery that a server with these wanted settings commits now. O(pools). */
  openingTimesAfterRecovery(wanted?: Partial<LedgerSettings>): OpeningTimes;
  /** By how much the running wait is too short for seats that were granted under these settings, ms. O(pools). */
  waitShortfallMs(settings: LedgerSettings): number;
  /** The time until a request for this feature that was denied with `NOT_OPEN_YET` may succeed, ms. */
  closedForMs(feature: string, waitedMs: number): number;
  /** Whether this license would shorten a wait, as it can before ledger version 15. */
  shortensSingleWait(license: License): boolean;
  /** Whether this license would shorten a wait that has not begun yet, for any feature. O(pools). */
  shortensNextWait(license: License): boolean;
}

/** Implements {@link OpeningViews}. */
export function openingViews(stateOf: () => LedgerState): OpeningViews {
  const running = (): OpeningWait => stateOf().openingWait ?? singleWait(stateOf());
  return {
    openingWait: () => stateOf().openingWait,
    isWaitingToOpen: (name) => isWaitingToOpen(stateOf(), name),
    openingTimes: (waitedMs) => timesOf(stateOf(), { ...running(), waitedMs }),
    openingTimesAfterRecovery: (wanted) => timesOf(stateOf(), waitAfterRecovery(stateOf(), wanted)),
    waitShortfallMs: (settings) => waitShortfallMs(stateOf(), running(), settings),
    closedForMs: (name, waitedMs) => closedForMs(stateOf().features.get(name), { ...running(), waitedMs }),
    shortensSingleWait: (license) => shortensSingleWait(stateOf(), license),
    shortensNextWait: (license) => shortensNextWait(stateOf(), license),
  };
}

function waitAfterRecovery(state: LedgerState, wanted: Partial<LedgerSettings> | undefined): OpeningWait {
  const wait = state.version < frozenWaitVersion ? singleWait(state) : waitFromNow(state);
  if (state.settings === null) return wait;
  const settings = { ...state.settings, ...wanted };
  if (state.version >= changedSettingsVersion) return prolongedWait(state, wait, settings);
  // The ledger can't store the longer wait, so the leader starts to count later.
  return { ...wait, waitedMs: -waitShortfallMs(state, wait, settings) };
}

/** The wait after which the feature can be granted from at least one source, ms. */
function firstGrantMs(wait: OpeningWait, { name, sources }: Feature): number {
  const firstSourceMs = sources.reduce(
    (least, { pool }) => Math.min(least, waitMsOf(wait, pool.featureName)),
    wait.longestMs,
  );
  return Math.max(waitMsOf(wait, name), firstSourceMs);
}

function closedForMs(feature: Feature | undefined, wait: OpeningWait): number {
  if (feature === undefined) return Math.max(0, wait.longestMs - wait.waitedMs);
  const leftMs = firstGrantMs(wait, feature) - wait.waitedMs;
  if (leftMs > 0) return leftMs;
  // The feature is open, so the request was for the seats of a suite or token pool that is not.
  const ofClosedPools = feature.sources
    .map(({ pool }) => waitMsOf(wait, pool.featureName) - wait.waitedMs)
    .filter((ms) => ms > 0);
  return ofClosedPools.length === 0 ? 0 : Math.min(...ofClosedPools);
}

function timesOf(state: LedgerState, wait: OpeningWait): OpeningTimes {
  const othersInMs = Math.max(0, wait.longestMs - wait.waitedMs);
  const byTime = new Map<number, string[]>();
  for (const feature of state.features.values()) {
    const inMs = Math.max(0, firstGrantMs(wait, feature) - wait.waitedMs);
    if (inMs >= othersInMs) continue;
    const names = byTime.get(inMs) ?? [];
    names.push(feature.name);
    byTime.set(inMs, names);
  }
  const earlier = [...byTime].sort(([a], [b]) => a - b).map(([inMs, names]) => ({ inMs, features: names.sort() }));
  return { earlier, othersInMs };
}
