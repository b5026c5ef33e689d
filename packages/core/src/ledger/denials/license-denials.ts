import type { CheckoutCommand } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { ledgerLimits } from '../contract/limits.ts';
import type { Need } from '../pools/claims.ts';
import { seatsAtMost } from '../pools/free-seats.ts';
import { activeSources, fittingSources, sufficientSources, versionOf } from '../pools/sources.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Feature, Source } from '../state/records.ts';
import { deny, type SeatRequest } from './deny.ts';

/** The feature that a request names, or the denial if the request is invalid or the feature is not licensed. */
export function requestedFeature(
  state: LedgerState,
  request: Pick<CheckoutCommand, 'feature' | 'count' | 'countMin' | 'waitMs' | 'version' | 'releasedAt'>,
  need: Need,
): Feature | Denial {
  const invalid = findInvalid(request, need);
  if (invalid !== undefined) return deny('INVALID_REQUEST', request, invalid);
  const feature = state.features.get(request.feature);
  if (feature === undefined || feature.sources.length === 0)
    return deny('UNKNOWN_FEATURE', request, `"${request.feature}" is not licensed.`);
  return feature;
}

function findInvalid(
  command: Pick<CheckoutCommand, 'count' | 'countMin' | 'waitMs' | 'version' | 'releasedAt'>,
  { version, releasedAtMs }: Need,
): string | undefined {
  const { count, countMin = count, waitMs = 0 } = command;
  if (!Number.isSafeInteger(count) || count < 1 || count > ledgerLimits.countMax)
    return `A count is a whole number from 1 to ${ledgerLimits.countMax}, not ${count}.`;
  if (!Number.isSafeInteger(countMin) || countMin < 1 || countMin > count)
    return `The fewest seats that will do are a whole number from 1 to the count of ${count}, not ${countMin}.`;
  if (waitMs < 0 || waitMs > ledgerLimits.waitMsMax)
    return `A wait is from 0 to ${ledgerLimits.waitMsMax} ms, not ${waitMs}.`;
  if (command.version !== undefined && version === undefined)
    return `A version is numbers between dots, for example 12.0, not "${command.version}".`;
  if (command.releasedAt !== undefined && releasedAtMs === undefined)
    return `A release is a date or an instant in UTC, for example 2026-12-31, not "${command.releasedAt}".`;
  return undefined;
}

/** Denies what the license does not allow, however many seats are free. */
export function denyUnlicensedSeats(
  state: LedgerState,
  request: Pick<CheckoutCommand, 'feature' | 'count' | 'countMin' | 'version'>,
  feature: Feature,
  need: Need,
): Denial | undefined {
  if (feature.pools[0]?.units !== undefined) return deny('METERED', request, `"${feature.name}" has no seats.`);
  return denyTerms(state, request, feature, need);
}

/** Denies versions, releases, periods and counts that the license does not cover. */
export function denyTerms(
  state: LedgerState,
  request: Pick<CheckoutCommand, 'feature' | 'count' | 'countMin' | 'version'>,
  feature: Feature,
  need: Need,
): Denial | undefined {
  const sufficient = sufficientSources(feature, need.version);
  if (sufficient.length === 0) {
    const versions = [...new Set(feature.sources.map((source) => versionOf(source).text))];
    return deny('VERSION_NOT_LICENSED', request, `"${request.feature}" ${request.version} or higher is not licensed.`, {
      versions,
    });
  }
  const fitting = fittingSources(feature, need);
  if (fitting.length === 0) return denyRelease(request, need, sufficient);
  const usable = activeSources(fitting);
  if (usable.length === 0) {
    const parts = fitting.flatMap(({ pool }) => pool.parts);
    const next = Math.min(...parts.map(({ startsAtMs }) => startsAtMs).filter((at) => state.timeMs < at));
    if (next !== Number.POSITIVE_INFINITY)
      return deny('NOT_STARTED', request, `"${request.feature}" begins at ${instant(next)}.`);
    return deny(
      'EXPIRED',
      request,
      `"${request.feature}" ended at ${instant(Math.max(...parts.map(({ endsAtMs }) => endsAtMs)))}.`,
    );
  }
  return denyCount(request, usable);
}

export function denyCount(
  request: Pick<CheckoutCommand, 'feature' | 'count' | 'countMin'>,
  usable: readonly Source[],
): Denial | undefined {
  const count = most(usable, seatsAtMost);
  const { countMin = request.count } = request;
  if (countMin <= count) return undefined;
  return deny(
    'COUNT_TOO_HIGH',
    request,
    `${countMin < request.count ? 'At least ' : ''}${countMin} ${usable[0]!.pool.units === undefined ? 'seats' : 'units'} of "${request.feature}" were asked for, ${count} are licensed.`,
    { count },
  );
}

function denyRelease(request: SeatRequest, { releasedAtMs }: Need, sources: readonly Source[]): Denial {
  const supportedUntilMs = most(sources, ({ pool }) => pool.supportEndMs);
  const release =
    releasedAtMs === undefined ? 'a release whose date was not named' : `the release of ${instant(releasedAtMs)}`;
  const what = `"${request.feature}" is licensed for releases before ${instant(supportedUntilMs)}, not for ${release}.`;
  return deny('RELEASE_NOT_COVERED', request, what, { supportedUntilMs });
}

function most(sources: readonly Source[], of: (source: Source) => number): number {
  return sources.reduce((highest, source) => Math.max(highest, of(source)), Number.NEGATIVE_INFINITY);
}

function instant(ms: number): string {
  return new Date(ms).toISOString();
}
