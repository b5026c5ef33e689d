import { dayMs } from '@lic/interfaces';
import type { Advice, FeatureUse, Sizing } from '@lic/protocol/api';
import { countText, hoursText, peopleText, percentText, unitOf } from './wording.ts';

/** The reasons for a recommended count. docs/reference/advice.md lists them. */
export const adviceReasons = {
  UNUSED: 'Nobody used it or asked for it. Cancel it.',
  SHORT: 'So many requests waited or were denied that the count misses the target.',
  ABOVE_COUNT: 'Nobody was short, but the count has fallen, and the earlier use would miss the target with it.',
  GROWING: 'The count met the target, but will miss it if demand keeps growing.',
  RARELY_SHORT:
    'People waited or were denied, but the count meets the target, or misses it by so little that it may be chance.',
  RESERVED: 'People were denied only because free seats were reserved. Check the policy before you buy.',
  SPARE: 'A lower count meets the target, with a margin. Metered units are counted as for `USED_UP`.',
  ENOUGH: 'The count fits the use.',
  NAMED_SHORT: 'People had no named seat. The count is the owners who used their seat, plus those people.',
  NAMED_IDLE: 'Named seats have no owner, or one who did not use it. The count is the owners who did.',
  USED_UP: 'Metered units ran out, or will at this rate. The count is the need of a license period, plus 10 %.',
  UNCOUNTED: 'It is used, and has no count to change.',
  COVERED: 'It has no seats of its own. The advice is on its suite or token pool.',
  BLOCKED: 'Nobody used it, but people were denied for another reason than its count, such as the policy.',
  LAPSED: 'It has expired or was removed, and nobody misses it.',
  LAPSED_WANTED: 'It has expired or was removed, and people were denied. The count is its peak, or those people.',
  TOO_SHORT: 'It was licensed for less than 28 recorded days of the period, which is too short to advise a count.',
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

export const isUnused = ({ peak, grants, units }: FeatureUse): boolean => peak + grants + (units?.used ?? 0) === 0;

/** Recommends a count for the renewal of one feature and version. */
export function recommend(use: FeatureUse, evidence: Evidence): Recommendation {
  const found = findingOf(use, evidence);
  const isTooShort = evidence.days < evidenceDaysMin && found[1] !== null && use.licensed !== 0;
  const [reason, recommended, finding, range] = isTooShort ? tooShort(use, found, evidence) : found;
  const change = recommended === null ? 0 : recommended - (use.licensed ?? 0);
  const text = use.inGrace === true ? `${finding} It has expired, and is in its grace period.` : finding;
  return { action: actionOf(reason, recommended, change), recommended, ...(range && { range }), change, reason, text };
}

function actionOf(reason: Recommendation['reason'], recommended: number | null, change: number): Advice['action'] {
  if (reason === 'UNUSED') return 'cancel';
  if (change !== 0) return change > 0 ? 'buy' : 'reduce';
  return reason === 'UNCOUNTED' || (recommended ?? 0) > 0 ? 'keep' : 'none';
}

function tooShort(use: FeatureUse, [reason, , text]: Finding, { days }: Evidence): Finding {
  const time = days === 0 ? 'less than a day' : countText(days, 'day');
  const used = isUnused(use) ? 'Nobody used it.' : `The peak was ${peakText(use)}.`;
  const seen = ['NAMED_SHORT', 'RESERVED'].includes(reason) ? text : use.peopleShort > 0 ? `${shortText(use)}.` : used;
  return ['TOO_SHORT', null, `${seen} Advice needs ${evidenceDaysMin} days of records, and this period has ${time}.`];
}

function findingOf(use: FeatureUse, evidence: Evidence): Finding {
  const { licensed, kind } = use;
  if (kind === 'covered') return covered(use);
  if (licensed === 0) return lapsed(use, evidence);
  if (isUnused(use) && use.peopleShort === 0) return unused(use, evidence);
  if (licensed === null) return ['UNCOUNTED', null, `It has no limit. The peak was ${peakText(use)}.`];
  if (kind === 'named') return named({ ...use, licensed });
  return kind === 'metered' ? metered({ ...use, licensed }, evidence) : floating({ ...use, licensed }, evidence);
}

const peakText = ({ peak, kind }: FeatureUse): string => countText(peak, unitOf(kind));
const deniedText = (people: number): string => `${countText(people, 'person was', 'people were')} denied`;

function shortText({ peopleShort, waited, denied }: FeatureUse): string {
  if (waited.times === 0) return deniedText(peopleShort);
  const orDenied = denied.capacity.times === 0 ? '' : ` or ${peopleShort === 1 ? 'was' : 'were'} denied`;
  return `${peopleText(peopleShort)} waited${orDenied}`;
}

function covered(use: FeatureUse): Finding {
  const { pool, seatMs, peopleShort } = use;
  const source = `${pool?.kind === 'tokens' ? 'the token pool' : 'the suite'} ${pool?.feature}`;
  const percent = Math.round((100 * seatMs) / (pool?.seatMs || 1));
  const share = isUnused(use)
    ? `Nobody used it. It is paid for with ${source}.`
    : `It had ${percent === 0 ? 'less than 1' : percent} % of the use of ${source}.`;
  return ['COVERED', null, peopleShort === 0 ? share : `${shortText(use)}. ${share}`];
}

function lapsed(use: FeatureUse, { otherVersion }: Evidence): Finding {
  const { people } = use.denied.other;
  if (otherVersion !== undefined && people === 0)
    return ['LAPSED', 0, `This version is no longer licensed, but version ${otherVersion.version} is.`];
  const before = isUnused(use) ? '' : ` Before that, the peak was ${peakText(use)}.`;
  if (people === 0) return ['LAPSED', 0, `It is no longer licensed, and nobody has asked for it since.${before}`];
  const last = use.counts.findLast(({ licensed }) => licensed !== 0)?.licensed ?? people;
  const count = use.peak || (use.kind === 'floating' || use.kind === 'named' ? Math.min(people, last) : last);
  return ['LAPSED_WANTED', count, `It is no longer licensed, and ${deniedText(people)}.${before}`];
}

function unused({ denied: { policy, other } }: FeatureUse, { otherVersion, days }: Evidence): Finding {
  if (policy.times > 0) return ['BLOCKED', null, `Nobody used it, but ${deniedText(policy.people)} by the policy.`];
  if (other.times > 0) return ['BLOCKED', null, `Nobody used it, but ${deniedText(other.people)}: see the denials.`];
  if (otherVersion === undefined || otherVersion.users === 0) return ['UNUSED', 0, `Nobody used it in ${days} days.`];
  return ['UNUSED', 0, `Nobody used this version in ${days} days, only version ${otherVersion.version}.`];
}

function floating(use: Counted, { isOnlyReserved }: Evidence): Finding {
  const { licensed, peak, peopleShort, kind, sizing } = use;
  if (peopleShort > 0 && isOnlyReserved && peak < licensed)
    return [
      'RESERVED',
      licensed,
      `${shortText(use)}, but it was never full: the policy reserves the free ${unitOf(kind)}s.`,
    ];
  if (sizing !== undefined) {
    const range = sizing.range && { low: sizing.range.low, high: sizing.range.high };
    return [reasonOf(use, sizing), sizing.proposed.seats, sizingText(use, sizing) + rangeText(use, sizing), range];
  }
  // A summary of 0.3.0 or earlier has only peaks.
  const count = Math.max(peak, use.demand ?? 0);
  const reason = count < licensed ? 'SPARE' : count === licensed ? 'ENOUGH' : peopleShort > 0 ? 'SHORT' : 'ABOVE_COUNT';
  return [reason, count, `The demand was up to ${countText(count, unitOf(kind))}.`];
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
  const having = `With ${countText(licensed, unitOf(kind))}${overdraft ? ` and the overdraft of ${overdraft}` : ''}`;
  const atMost = sizing.range?.unclearRetries ? 'at most ' : '';
  const served = `${atMost}${percentText(present.servedPercent)} of ${countText(requests, 'request')}`;
  const isSolved = counts.length > 1 && peopleShort > 0 && present.servedPercent === 100;
  const earlier = isSolved ? ' People waited or were denied only with the earlier count.' : '';
  const now =
    requests === 0 ? 'There were no new requests.' : `${having}, ${served} would have been served at once.${earlier}`;
  if (proposed.seats === licensed)
    return present.servedPercent < target ? `${now} Only ${present.short} would not, which may be chance.` : now;
  const parts = partsText(unitOf(kind), sizing);
  const less = overdraft && proposed.seats > licensed ? ` The overdraft covers ${overdraft} of them.` : '';
  if (sizing.range !== undefined) return `${now} ${parts}${less}`;
  const who = proposed.people === 0 ? 'nobody' : peopleText(proposed.people);
  const waiting = proposed.waitedMs === 0 ? '' : `, with ${hoursText(proposed.waitedMs)} of waiting in all`;
  const then = `With ${countText(proposed.seats, unitOf(kind))}, ${who} would have waited or been denied${waiting}.`;
  return `${now} ${parts}${less} ${then}`;
}

function partsText(unit: string, { target, needed, growth, margin, range }: Sizing): string {
  const more = (count: number, purpose: string) =>
    count > 0 ? `; ${count} more ${count === 1 ? 'allows' : 'allow'} for ${purpose}` : '';
  const count = `${range === undefined ? '' : 'about '}${countText(needed, unit)}`;
  return `Serving ${percentText(target)} of requests at once needs ${count}${more(growth, 'growth')}${more(margin, 'busier weeks')}.`;
}

/** Says which part of the advice is a guess. */
function rangeText({ kind, peak, waited, denied }: Counted, { range }: Sizing): string {
  if (range === undefined) return '';
  const { low, high, unclearRetries } = range;
  const sources = [denied.capacity.times > 0 && 'denials', waited.times > 0 && 'waits'].filter(Boolean).join(' and ');
  const text = ` Demand above ${countText(peak, unitOf(kind))} is estimated from ${sources}, so the right count may be ${low} to ${high}.`;
  if (unclearRetries === 0) return text;
  return `${text} Repeated denials (${unclearRetries.toLocaleString('en-US')}) count as retries, but may be separate jobs on one host. Let jobs queue to tell them apart.`;
}

function named({ licensed, named: seats, peopleShort, peak }: Counted): Finding {
  const { owners = 0, idle = 0 } = seats ?? {};
  const active = Math.max(owners - idle, Math.min(peak, licensed));
  const unusedBy = idle === 0 ? '' : `, and ${countText(idle, 'owner')} did not use theirs`;
  const state = `${owners} of ${countText(licensed, 'seat')} ${owners === 1 ? 'has' : 'have'} an owner${unusedBy}.`;
  if (peopleShort === 0) return [active < licensed ? 'NAMED_IDLE' : 'ENOUGH', active, state];
  const reassign = idle === 0 ? '' : ' Reassign idle seats first (`lic name`).';
  return ['NAMED_SHORT', active + peopleShort, `${peopleText(peopleShort)} had no seat. ${state}${reassign}`];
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
  const text = `${rate} ${countText(need, 'unit')}, and the license has ${licensed.toLocaleString('en-US')}.`;
  if (peopleShort > 0) return ['USED_UP', count, `${deniedText(peopleShort)} for lack of units. ${text}`];
  if (need > licensed) return ['USED_UP', count, text];
  return count < licensed ? ['SPARE', count, text] : ['ENOUGH', licensed, text];
}

/** Rounds up to two significant digits, since units are bought in round numbers. */
function roundedUp(count: number): number {
  const step = 10 ** Math.max(0, Math.floor(Math.log10(count)) - 1);
  return Math.ceil(Math.round(count) / step) * step;
}
