import type { Advice, FeatureUse } from '@lic/protocol/api';
import type { Sizing } from '@lic/protocol/internal/api';
import { dayMs } from '@lic/runtime/internal/durations';
import { pluralForm } from '@lic/runtime/internal/text';
import { countText, hoursText, numberText, peopleText, percentText, unitOf } from './wording.ts';

/** The reasons for a recommended count. docs/reference/advice.md lists them. */
export const adviceReasons = {
  UNUSED: 'The feature was neither used nor requested.',
  SHORT: 'The licensed count does not meet the service target: too many requests were queued or denied.',
  ABOVE_COUNT:
    'There were no shortages, but the licensed count has since been reduced and would no longer cover the recorded usage.',
  GROWING: 'The licensed count met the service target, but will be too low if demand keeps growing.',
  RARELY_SHORT:
    'Some users waited or were denied, but the licensed count either meets the service target or misses it by less than the margin of error.',
  RESERVED:
    'People were denied only because the free seats were reserved for others. Review the reservations in the policy before you buy more seats.',
  SPARE:
    'A lower count would still comfortably meet the service target. For metered units, the recommended count is calculated in the same way as for `USED_UP`.',
  ENOUGH: 'The licensed count is appropriate for the recorded usage.',
  NAMED_SHORT:
    'Some users could not get a named seat. The recommended count is the number of those users plus the number of active named users.',
  NAMED_IDLE: 'Some named seats are unassigned or unused. The recommended count is the number of active named users.',
  USED_UP:
    'Metered units ran out, or will run out at the current rate of use. The recommended count is the demand for one license period, plus 10%.',
  UNCOUNTED: 'The feature is in use and has no seat limit.',
  COVERED: 'The feature has no seats of its own. See the recommendation for the suite or token pool that provides it.',
  BLOCKED:
    'The feature was not used, but requests were denied for a reason other than a seat shortage, such as a policy rule.',
  LAPSED: 'The feature expired or was removed, and has not been requested since.',
  LAPSED_WANTED:
    'Requests were denied after the feature expired or was removed. The recommended count is the peak usage while the feature was licensed or, if it was never used, the number of people who were denied.',
  TOO_SHORT: 'The period has fewer than 28 days of usage data during which the feature was licensed.',
} as const;

/** A shorter time may be a holiday or a deadline, and lacks the rhythm of a month. */
const evidenceDaysMin = 28;

/** What is known about a feature besides its row. */
export interface Evidence {
  /** How long it was licensed in the period. */
  readonly licensedMs: number;
  /** The same, rounded to days. */
  readonly days: number;
  /** Another version that is still licensed. */
  readonly otherVersion: Pick<FeatureUse, 'version' | 'users'> | undefined;
  /** Reservations were the only cause of its denials for lack of capacity. */
  readonly isOnlyReserved: boolean;
}

/** An {@link Advice} without its place in the list and its price. */
export interface Recommendation extends Pick<Advice, 'action' | 'recommended' | 'range' | 'change' | 'text'> {
  readonly reason: keyof typeof adviceReasons;
}

/** `count` is null if there is none to recommend. */
type Finding = readonly [reason: Recommendation['reason'], count: number | null, text: string, range?: Advice['range']];
type Counted = FeatureUse & { readonly licensed: number };

export const isUnused = ({ peak, grants, units }: Pick<FeatureUse, 'peak' | 'grants' | 'units'>): boolean =>
  peak + grants + (units?.used ?? 0) === 0;

/** Recommends a count for the renewal of one feature and version. */
export function recommend(use: FeatureUse, evidence: Evidence): Recommendation {
  const found = findingOf(use, evidence);
  const isTooShort = evidence.days < evidenceDaysMin && found[1] !== null && use.licensed !== 0;
  const [reason, recommended, finding, range] = isTooShort ? tooShort(use, found, evidence) : found;
  const change = recommended === null ? 0 : recommended - (use.licensed ?? 0);
  const text = use.inGrace === true ? `${finding} The feature has expired and is in its grace period.` : finding;
  return { action: actionOf(reason, recommended, change), recommended, ...(range && { range }), change, reason, text };
}

function actionOf(reason: Recommendation['reason'], recommended: number | null, change: number): Advice['action'] {
  if (reason === 'UNUSED') return 'cancel';
  if (change !== 0) return change > 0 ? 'buy' : 'reduce';
  return reason === 'UNCOUNTED' || (recommended ?? 0) > 0 ? 'keep' : 'none';
}

function tooShort(use: FeatureUse, [reason, , text]: Finding, { days }: Evidence): Finding {
  const time = days === 0 ? 'less than a day' : countText(days, 'day');
  const used = isUnused(use) ? 'The feature was not used.' : `Peak usage was ${peakText(use)}.`;
  const seen = ['NAMED_SHORT', 'RESERVED'].includes(reason) ? text : use.peopleShort > 0 ? `${shortText(use)}.` : used;
  return [
    'TOO_SHORT',
    null,
    `${seen} Advice requires ${evidenceDaysMin} days of records, but this period has ${time}.`,
  ];
}

function findingOf(use: FeatureUse, evidence: Evidence): Finding {
  const { licensed, kind } = use;
  if (kind === 'covered') return covered(use);
  if (licensed === 0) return lapsed(use, evidence);
  if (isUnused(use) && use.peopleShort === 0) return unused(use, evidence);
  if (licensed === null) return ['UNCOUNTED', null, `The feature has no seat limit. Peak usage was ${peakText(use)}.`];
  if (kind === 'named') return named({ ...use, licensed });
  return kind === 'metered' ? metered({ ...use, licensed }, evidence) : floating({ ...use, licensed }, evidence);
}

const peakText = ({ peak, kind }: FeatureUse): string => countText(peak, unitOf(kind));
const deniedText = (people: number): string => `${countText(people, 'person was', 'people were')} denied`;

function shortText({ peopleShort, waited, denied }: FeatureUse): string {
  if (waited.times === 0) return deniedText(peopleShort);
  const orDenied = denied.capacity.times === 0 ? '' : ` or ${pluralForm(peopleShort, 'was', 'were')} denied`;
  return `${peopleText(peopleShort)} waited${orDenied}`;
}

function covered(use: FeatureUse): Finding {
  const { pool, seatMs, peopleShort } = use;
  const source = `${pool?.kind === 'tokens' ? 'the token pool' : 'the suite'} ${pool?.feature}`;
  const percent = Math.round((100 * seatMs) / (pool?.seatMs || 1));
  const share = isUnused(use)
    ? `The feature was not used. It is licensed through ${source}.`
    : `The feature accounted for ${percent === 0 ? 'less than 1' : percent}% of the usage of ${source}.`;
  return ['COVERED', null, peopleShort === 0 ? share : `${shortText(use)}. ${share}`];
}

function lapsed(use: FeatureUse, { otherVersion }: Evidence): Finding {
  const { people } = use.denied.other;
  if (otherVersion !== undefined && people === 0)
    return ['LAPSED', 0, `This version is no longer licensed, but version ${otherVersion.version} is.`];
  const before = isUnused(use) ? '' : ` Before that, peak usage was ${peakText(use)}.`;
  if (people === 0)
    return ['LAPSED', 0, `The feature is no longer licensed and has not been requested since.${before}`];
  const last = use.counts.findLast(({ licensed }) => licensed !== 0)?.licensed ?? people;
  const count = use.peak || (use.kind === 'floating' || use.kind === 'named' ? Math.min(people, last) : last);
  return ['LAPSED_WANTED', count, `The feature is no longer licensed, and ${deniedText(people)}.${before}`];
}

function unused({ denied: { policy, other } }: FeatureUse, { otherVersion, days }: Evidence): Finding {
  if (policy.times > 0)
    return ['BLOCKED', null, `The feature was not used, but ${deniedText(policy.people)} by the policy.`];
  if (other.times > 0)
    return ['BLOCKED', null, `The feature was not used, but ${deniedText(other.people)}. See the denials for details.`];
  if (otherVersion === undefined || otherVersion.users === 0) return ['UNUSED', 0, `Not used in ${days} days.`];
  return ['UNUSED', 0, `This version was not used in ${days} days, but version ${otherVersion.version} was.`];
}

function floating(use: Counted, { isOnlyReserved }: Evidence): Finding {
  const { licensed, peak, peopleShort, kind, sizing } = use;
  if (peopleShort > 0 && isOnlyReserved && peak < licensed)
    return [
      'RESERVED',
      licensed,
      `${shortText(use)} although the pool was never full, because the policy reserves the free ${unitOf(kind)}s.`,
    ];
  if (sizing !== undefined) {
    const range = sizing.range && { low: sizing.range.low, high: sizing.range.high };
    return [reasonOf(use, sizing), sizing.proposed.seats, sizingText(use, sizing) + rangeText(use, sizing), range];
  }
  // A pool without a model of its demand, such as a suite with named users, has only peaks.
  const count = Math.max(peak, use.demand ?? 0);
  const reason = count < licensed ? 'SPARE' : count === licensed ? 'ENOUGH' : peopleShort > 0 ? 'SHORT' : 'ABOVE_COUNT';
  return [reason, count, `Demand peaked at ${countText(count, unitOf(kind))}.`];
}

function reasonOf({ licensed, overdraft = 0, peopleShort }: Counted, { needed, proposed }: Sizing): Finding[0] {
  if (proposed.seats < licensed) return 'SPARE';
  if (proposed.seats === licensed) return peopleShort > 0 ? 'RARELY_SHORT' : 'ENOUGH';
  if (needed <= licensed + overdraft) return 'GROWING';
  return peopleShort > 0 ? 'SHORT' : 'ABOVE_COUNT';
}

/** How the licensed count does, what the proposed one consists of, and how it would do. */
function sizingText({ kind, licensed, overdraft, counts, peopleShort }: Counted, sizing: Sizing): string {
  const { target, requests, present, proposed } = sizing;
  const having = `With ${countText(licensed, unitOf(kind))}${overdraft ? ` and an overdraft of ${overdraft}` : ''}`;
  const atMost = sizing.range?.unclearRetries ? 'at most ' : '';
  const served = `${atMost}${percentText(present.servedPercent)} of ${countText(requests, 'request')}`;
  const isSolved = counts.length > 1 && peopleShort > 0 && present.servedPercent === 100;
  const earlier = isSolved ? ' All waits and denials occurred under an earlier, lower count.' : '';
  const now =
    requests === 0
      ? 'There were no new checkout requests in this period.'
      : `${having}, ${served} would have been served immediately.${earlier}`;
  if (proposed.seats === licensed)
    return present.servedPercent < target
      ? `${now} Only ${present.short} would have waited or been denied, which may be due to chance.`
      : now;
  const parts = partsText(unitOf(kind), sizing);
  const rest = `which leaves ${numberText(proposed.seats)} to license`;
  const less = overdraft && proposed.seats > licensed ? ` The overdraft covers ${overdraft} of them, ${rest}.` : '';
  if (sizing.range !== undefined) return `${now} ${parts}${less}`;
  const who = proposed.people === 0 ? 'no one' : peopleText(proposed.people);
  const waiting = proposed.waitedMs === 0 ? '' : `, with ${hoursText(proposed.waitedMs)} of waiting in total`;
  const then = `With ${countText(proposed.seats, unitOf(kind))}, ${who} would have waited or been denied${waiting}.`;
  return `${now} ${parts}${less} ${then}`;
}

function partsText(unit: string, { target, needed, growth, margin, range }: Sizing): string {
  const more = (count: number, purpose: string) =>
    count > 0 ? `; ${count} more ${pluralForm(count, 'allows', 'allow')} for ${purpose}` : '';
  const count = `${range === undefined ? '' : 'about '}${countText(needed, unit)}`;
  return `Serving ${percentText(target)} of requests without a wait requires ${count}${more(growth, 'growth')}${more(margin, 'busier weeks')}.`;
}

/** Says which part of the advice is a guess. */
function rangeText({ kind, peak, waited, denied, overdraft }: Counted, { range }: Sizing): string {
  if (range === undefined) return '';
  const { low, high, unclearRetries } = range;
  const sources = [denied.capacity.times > 0 && 'denials', waited.times > 0 && 'waits'].filter(Boolean).join(' and ');
  // The need that precedes this sentence includes the overdraft, and the range does not.
  const count = overdraft ? 'count to license' : 'count';
  const text = ` Demand above ${countText(peak, unitOf(kind))} is estimated from ${sources}, so the right ${count} may be ${low} to ${high}.`;
  if (unclearRetries === 0) return text;
  return `${text} Repeated denials (${numberText(unclearRetries)}) count as retries, but may be separate jobs on one host. Let jobs queue to tell them apart.`;
}

function named({ licensed, named: seats, peopleShort, peak }: Counted): Finding {
  const { owners = 0, idle = 0 } = seats ?? {};
  const active = Math.max(owners - idle, Math.min(peak, licensed));
  const unusedBy = idle === 0 ? '' : `, and ${countText(idle, 'owner')} did not use theirs`;
  const state = `${owners} of ${countText(licensed, 'seat')} ${pluralForm(owners, 'is', 'are')} assigned${unusedBy}.`;
  if (peopleShort === 0) return [active < licensed ? 'NAMED_IDLE' : 'ENOUGH', active, state];
  const reassign = idle === 0 ? '' : ' Reassign idle seats first (`lic name`).';
  return ['NAMED_SHORT', active + peopleShort, `${peopleText(peopleShort)} could not get a seat. ${state}${reassign}`];
}

/** A stock that is not renewed is judged by a year. */
const licensePeriodMs = { day: dayMs, month: 30.5 * dayMs, year: 365 * dayMs, once: 365 * dayMs } as const;

function metered(use: Counted, { licensedMs }: Evidence): Finding {
  const { licensed, peak, fullMs, peopleShort, units: { used = 0, per = 'once' } = {} } = use;
  // While the units are used up, the record shows no demand. The floor keeps a few hours from deciding a year.
  const availableMs = Math.max(licensedMs - fullMs, licensedMs / 2, dayMs);
  const need = Math.max(peak, Math.round((used * licensePeriodMs[per]) / availableMs));
  const count = roundedUp(1.1 * Math.max(need, peopleShort > 0 ? licensed : 0));
  const period = per === 'once' ? 'year' : per;
  const rate = need > peak ? `At this rate, a ${period} needs` : `The busiest ${period} needed`;
  const text = `${rate} ${countText(need, 'unit')}, and the license allows ${numberText(licensed)}.`;
  if (peopleShort > 0) return ['USED_UP', count, `${deniedText(peopleShort)} for lack of units. ${text}`];
  if (need > licensed) return ['USED_UP', count, text];
  return count < licensed ? ['SPARE', count, text] : ['ENOUGH', licensed, text];
}

/** Rounds up to two significant digits, since units are bought in round numbers. */
function roundedUp(count: number): number {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(count)) - 1);
  return Math.ceil(Math.round(count) / step) * step;
}
