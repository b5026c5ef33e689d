import { describeTimeline, type SeatTimeline } from '@lic/core';
import { allSteps, endText, paidCount, stepAt, stepCount, timelineFrom } from '@lic/core/internal';
import { type Notice, type NoticeCode, type NoticeSeverity, notice } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import { isUsable, type LicensedFeatures, LicenseTimelines } from './license-timelines.ts';

/** How long before and after its expiry a feature is reported, ms. */
const noticeMs = 30 * dayMs;
/** A period up to this length would be in its last 30 days most of the time, so its notice begins later. Ms. */
const shortPeriodMs = 75 * dayMs;
const shortNoticeMs = 3 * dayMs;
/** The times at which the stage of a feature can change, relative to a step of its timeline. */
const stageOffsetsMs = [-noticeMs, -7 * dayMs, -shortNoticeMs, -dayMs, 0, noticeMs];
/** Features that one notice names; the others are counted. */
const namedMax = 10;
/** Steps of a timeline that a notice names. */
const stepsMax = 4;
const poolsPerStep = 64;

const stages = {
  month: ['FEATURE_ENDING', 'warning', 'These features expire within 30 days'],
  week: ['FEATURE_ENDING', 'warning', 'These features expire within 7 days'],
  day: ['FEATURE_ENDING', 'critical', 'These features expire within a day'],
  'month-fewer': ['FEATURE_ENDING', 'warning', 'These features lose some of their seats within 30 days'],
  'week-fewer': ['FEATURE_ENDING', 'warning', 'These features lose some of their seats within 7 days'],
  'day-fewer': ['FEATURE_ENDING', 'critical', 'These features lose some of their seats within a day'],
  grace: [
    'FEATURE_IN_GRACE',
    'critical',
    'These features have expired, and are granted only during their grace period',
  ],
  bridged: ['FEATURE_IN_GRACE', 'info', 'These features are in their grace period until their renewal begins'],
  ended: ['FEATURE_ENDED', 'critical', "These features have expired, and can't be checked out"],
  retired: ['FEATURE_ENDED', 'info', 'These features have expired'],
  gap: ['FEATURE_GAP', 'warning', 'These features will have no seats between two licensed periods'],
  waiting: ['FEATURE_GAP', 'critical', "These features are not valid yet, and can't be checked out"],
  coming: ['FEATURE_GAP', 'info', 'These new features begin with the next renewal'],
} as const satisfies Record<string, readonly [NoticeCode, NoticeSeverity, string]>;

interface Finding {
  readonly pool: SeatTimeline;
  readonly stage: keyof typeof stages;
  /** The expiry, or the start of a feature that has not begun. */
  readonly atMs: number;
}

/**
 * Says which features have no seats, which expire or lose seats within 30, 7 and 1 days, and which have a gap ahead:
 * one notice for each stage. `timeMs`: license time.
 */
export function featureExpiryNotices(license: LicensedFeatures | null, timeMs: number): readonly Notice[] {
  return allSteps(findExpiryNotices(license, timeMs));
}

/** The same as {@link featureExpiryNotices}, in steps between which other work can run. */
export function* findExpiryNotices(
  license: LicensedFeatures | null,
  timeMs: number,
): Generator<void, readonly Notice[]> {
  const timelines = yield* LicenseTimelines.read(license);
  const last = known.get(timelines);
  if (last !== undefined && last.fromMs <= timeMs && timeMs < last.untilMs) return last.notices;
  const notices = yield* noticesAt(timelines, timeMs);
  yield;
  known.set(timelines, { notices, fromMs: timeMs, untilMs: nextStageMs(timelines, timeMs) });
  return notices;
}

/** The notices of a license, and for how long they stay the same. Every report needs them. */
const known = new WeakMap<LicenseTimelines, { notices: readonly Notice[]; fromMs: number; untilMs: number }>();

/** The next moment at which a feature can enter another stage. */
function nextStageMs({ all }: LicenseTimelines, timeMs: number): number {
  let nextMs = Infinity;
  for (const { steps } of all)
    for (const { fromMs } of steps)
      for (const offsetMs of stageOffsetsMs)
        if (fromMs + offsetMs > timeMs) nextMs = Math.min(nextMs, fromMs + offsetMs);
  return nextMs;
}

function* noticesAt(timelines: LicenseTimelines, timeMs: number): Generator<void, readonly Notice[]> {
  const usable = timelines.all.filter((pool) => isUsable(pool, timeMs));
  const ahead: Finding[] = [];
  for (const [at, pool] of usable.entries()) {
    if (at % poolsPerStep === 0) yield;
    const finding = findAhead(timelines, pool, timeMs);
    if (finding !== undefined) ahead.push(finding);
  }
  const findings = [...ahead, ...findUnusable(timelines, usable, timeMs)].sort((a, b) => a.atMs - b.atMs);
  return [...new Set(findings.map(({ stage }) => stage))].map((stage) =>
    noticeFor(
      stage,
      findings.filter((one) => one.stage === stage),
      timeMs,
    ),
  );
}

/** What lies ahead of a pool that grants now. */
function findAhead(timelines: LicenseTimelines, pool: SeatTimeline, timeMs: number): Finding | undefined {
  const { steps } = pool;
  if (paidCount(stepAt(pool, timeMs)) === 0) {
    const atMs = steps.find((step) => step.fromMs > timeMs && step.withoutGrace !== 0)!.fromMs;
    return { pool, stage: timelines.isUnserved(pool, atMs) ? 'grace' : 'bridged', atMs };
  }
  const expiryMs = timelines.nextExpiryMs(pool, timeMs, timeMs + noticeMs);
  const within = (atMs: number) => (atMs - timeMs <= dayMs ? 'day' : atMs - timeMs <= 7 * dayMs ? 'week' : 'month');
  const lossMs = nextLossMs(timelines, pool, timeMs);
  // All seats may expire while an earlier part of them is still in its grace period.
  const end = steps.find((step) => step.fromMs >= expiryMs && paidCount(step) === 0);
  const isDue = (atMs: number): boolean =>
    atMs <= timeMs + noticeMs && (atMs <= timeMs + shortNoticeMs || timelines.periodMs(atMs) > shortPeriodMs);
  if (end !== undefined && end.fromMs <= lossMs && isDue(end.fromMs))
    return { pool, stage: within(end.fromMs), atMs: end.fromMs };
  if (isDue(lossMs)) return { pool, stage: `${within(lossMs)}-fewer`, atMs: lossMs };
  const gap = steps.find(({ fromMs, count }) => fromMs > timeMs && count === 0 && timelines.isInGap(pool, fromMs));
  return gap && { pool, stage: 'gap', atMs: gap.fromMs };
}

/** When seats that expire without a replacement are lost: at the end of their grace period, which may have begun. */
function nextLossMs(timelines: LicenseTimelines, pool: SeatTimeline, timeMs: number): number {
  const { steps } = pool;
  const paid = steps.findLastIndex(({ fromMs, withoutGrace }) => fromMs <= timeMs && withoutGrace === undefined);
  const beforeGraceMs = Math.min(timeMs, (steps[paid + 1]?.fromMs ?? Infinity) - 1);
  const losses = [timeMs, beforeGraceMs].map((sinceMs) => {
    const fromMs = Math.max(timeMs + 1, timelines.nextExpiryMs(pool, sinceMs, timeMs + noticeMs));
    const count = stepCount(stepAt(pool, sinceMs));
    return steps.find((step) => step.fromMs >= fromMs && stepCount(step) < count)?.fromMs ?? Infinity;
  });
  return Math.min(...losses);
}

/** The pools that have expired or have not begun. */
function findUnusable(timelines: LicenseTimelines, usable: readonly SeatTimeline[], timeMs: number): Finding[] {
  const usableNames = new Set(usable.map(({ feature }) => feature));
  let renewals: ReadonlySet<number> | undefined;
  return timelines.all.flatMap((pool): Finding | [] => {
    const step = stepAt(pool, timeMs);
    if (step.count !== 0) return [];
    const next = pool.steps.find(({ fromMs }) => fromMs > timeMs);
    const isServed = !timelines.isUnserved(pool, timeMs);
    if (step !== pool.steps[0]) {
      if (isServed && next !== undefined) return [];
      // Another pool serves its checkouts, or the site has evidently done without it.
      const isGivenUp = usable.length > 0 && timeMs - step.fromMs >= noticeMs && !timelines.isInGap(pool, timeMs);
      return { pool, stage: isServed || isGivenUp ? 'retired' : 'ended', atMs: step.fromMs };
    }
    // An upgrade that begins later takes nothing from those who use the feature today.
    if (next === undefined || isServed || usableNames.has(pool.feature)) return [];
    renewals ??= timelines.renewalsAfter(timeMs);
    return { pool, stage: renewals.has(next.fromMs) ? 'coming' : 'waiting', atMs: next.fromMs };
  });
}

function noticeFor(stage: Finding['stage'], findings: readonly Finding[], timeMs: number): Notice {
  const [code, severity, heading] = stages[stage];
  const names = findings.slice(0, namedMax).map(({ pool, atMs }) => {
    const ahead = timelineFrom(pool, timeMs);
    const text = ahead.steps.length === 1 ? endText(atMs) : describeTimeline(ahead, { stepsMax, withZone: true });
    return `${pool.feature} ${pool.version} (${text})`;
  });
  const others = findings.length > namedMax ? `, and ${findings.length - namedMax} more` : '';
  const last = findings.at(-1);
  return notice(code, `${heading}: ${names.join(', ')}${others}.`, {
    severity,
    // A feature that enters a stage has the latest expiry in that stage, and so makes a new notice.
    about: `${stage}/${last?.atMs}`,
    ...(findings.length === 1 ? { feature: last?.pool.feature } : {}),
    ...(stage === 'bridged' || stage === 'coming' ? { advice: 'No action is needed.' } : {}),
  });
}
