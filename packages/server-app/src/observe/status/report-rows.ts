import type { GrantView, PoolView, SeatTimeline } from '@lic/core';
import { stepAt, timelineFrom } from '@lic/core/internal';
import { holderDetailsOf } from '@lic/core/internal/ledger';
import type { StatusReport } from '@lic/protocol';
import { reportedTimeline } from '@lic/protocol/internal/api';
import { type LicensedFeatures, LicenseTimelines } from '../../cluster/license/license-timelines.ts';

/** A pool as a report shows it. Outside of its licensed periods nothing is free. `timeMs`: license time. */
export function poolInReport(
  view: PoolView,
  license: LicensedFeatures | null,
  timeMs: number,
): StatusReport['pools'][number] {
  const {
    expiresAtMs,
    graceUntilMs,
    resetsAtMs,
    packages,
    suite,
    tokens,
    named,
    earlyReturns,
    isFullyReserved: _,
    ...pool
  } = view;
  const timeline = LicenseTimelines.of(license).find(view);
  return {
    ...pool,
    ...(timeline === undefined ? { free: 0 } : periodsInReport(timeline, timeMs)),
    ...given({
      packages: packages === undefined ? undefined : [...packages],
      suite: suite === undefined ? undefined : [...suite],
      tokens: tokens === undefined ? undefined : [...tokens],
    }),
    ...(expiresAtMs === null ? {} : { expiresAt: instant(expiresAtMs) }),
    ...(graceUntilMs === undefined ? {} : { graceUntil: instant(graceUntilMs) }),
    ...(resetsAtMs === undefined ? {} : { resetsAt: instant(resetsAtMs) }),
    ...(named === undefined ? {} : { named: namesInReport(named) }),
    ...(earlyReturns === undefined ? {} : { earlyReturns: returnsInReport(earlyReturns) }),
  };
}

function periodsInReport(timeline: SeatTimeline, timeMs: number): Partial<StatusReport['pools'][number]> {
  const { steps } = timeline;
  const now = stepAt(timeline, timeMs);
  const at = steps.indexOf(now);
  const next = steps[at + 1];
  // Most pools have one count until they expire. A report may have 10 000 of them, so it does not say that twice.
  const isPlain = next === undefined || (next.count === 0 && at === steps.length - 2 && now.withoutGrace === undefined);
  const listed = isPlain ? {} : { timeline: reportedTimeline(timelineFrom(timeline, timeMs)) };
  if (now.count !== 0) return listed;
  // The ledger's count of a pool that grants nothing is the sum of all its periods.
  const { count } = next ?? steps[at - 1] ?? now;
  return { count, free: 0, ...(next && { startsAt: instant(next.fromMs) }), ...listed };
}

function namesInReport({ untilMs, ...named }: NonNullable<PoolView['named']>) {
  return { ...named, until: instant(untilMs) };
}

function returnsInReport({ left, untilMs }: NonNullable<PoolView['earlyReturns']>) {
  return untilMs === undefined ? { left } : { left, until: instant(untilMs) };
}

/** What only the leader knows of a grant. */
interface LeaderFacts {
  /** The name of the standby that relays its client. */
  readonly relayedBy?: string | undefined;
  /** The license time at which an *ending* grant is free at the latest. */
  readonly endingUntilMs?: number | undefined;
}

/** A grant as a report shows it. */
export function grantInReport(
  grant: GrantView,
  { relayedBy, endingUntilMs }: LeaderFacts = {},
): StatusReport['grants'][number] {
  const { id, feature, version, count, user, host, state, sinceMs, inGrace, overdraft, share, takes } = grant;
  const untilMs = grant.untilMs ?? endingUntilMs;
  // Lingering and borrowed seats have no session.
  const session = grant.session === '' ? undefined : grant.session;
  const since = instant(sinceMs);
  const until = untilMs === undefined ? undefined : instant(untilMs);
  return {
    id,
    feature,
    version,
    count,
    user,
    host,
    ...holderDetailsOf(grant),
    since,
    state,
    ...given({ until, share, takes, session, inGrace, overdraft, relayedBy }),
    ...given({ booked: grant.booked?.count, fromBooking: grant.fromBooking }),
  };
}

/** Leaves out undefined fields. */
function given<Fields extends object>(fields: Fields): { [Name in keyof Fields]?: NonNullable<Fields[Name]> } {
  const kept: Partial<Fields> = {};
  for (const name in fields) if (fields[name] !== undefined) kept[name] = fields[name];
  return kept as never;
}

function instant(ms: number): string {
  return new Date(ms).toISOString();
}
