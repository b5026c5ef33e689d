import { dayMs } from '@lic/runtime/internal/durations';
import { plural, pluralForm } from '@lic/runtime/internal/text';
import { endText, startText } from '../validity.ts';
import type { SeatStep, SeatTimeline } from './seat-timelines.ts';
import type { TimelineLoss } from './timeline-losses.ts';

/** Options of {@link describeTimeline}. */
export interface TimelineTextOptions {
  /** The most steps that are described; later ones are only counted. Default: 6. */
  readonly stepsMax?: number;
  /** Adds "UTC" to each day, for a message that is read in any time zone. Default: false. */
  readonly withZone?: boolean;
  /** Whether a last step without an end says "permanently". Default: true. */
  readonly withPermanence?: boolean;
}

/**
 * A timeline for people: "30 seats until 2027-01-10, then 20 until 2028-01-10". Days are in UTC, and "until"
 * includes the day, as `expiresAt` does. The last step of no seats is left unsaid.
 */
export function describeTimeline(
  { steps, metered, tokens }: Pick<SeatTimeline, 'steps' | 'metered' | 'tokens'>,
  { stepsMax = 6, withZone = false, withPermanence = true }: TimelineTextOptions = {},
): string {
  const said = steps.at(-1)?.count === 0 ? steps.slice(0, -1) : steps;
  if (said.length === 0) return 'expired';
  const untilText = withZone ? endText : lastDayText;
  const texts = said.slice(0, stepsMax).map((step, at) => {
    const count = at === 0 ? amountText(step.count, metered, tokens !== undefined) : `${step.count || 'none'}`;
    const next = steps[at + 1];
    const amount = `${count}${remarks(step)}`;
    if (next !== undefined) return `${amount} until ${untilText(next.fromMs)}`;
    return withPermanence ? `${amount} permanently` : amount;
  });
  const left = said.length - texts.length;
  if (left > 0) texts.push(plural(left, 'more change'));
  return texts.join(', then ');
}

/** A loss for people: `"compare" 12.0 has 10 seats instead of 20 from 2027-01-11`, or "from now on". */
export function describeLoss(
  loss: TimelineLoss,
  nowMs: number,
  { withZone = false }: Pick<TimelineTextOptions, 'withZone'> = {},
): string {
  const after = amountText(loss.after, loss.metered, loss.isOfTokens === true);
  const fromText = withZone ? startText : firstDayText;
  const when = loss.atMs <= nowMs ? 'now on' : fromText(loss.atMs);
  const pool = `"${loss.feature}" ${loss.version}`;
  if (loss.before === 'uncounted') return `${pool} ${loss.after === 0 ? 'has' : 'is limited to'} ${after} from ${when}`;
  const overdraft = loss.withOverdraft ? ' (overdraft included)' : '';
  return `${pool} has ${after} instead of ${loss.before}${overdraft} from ${when}`;
}

/** When something begins: "2027-01-11", with the time if it is not midnight in UTC. */
export function firstDayText(atMs: number): string {
  const iso = new Date(atMs).toISOString();
  const day = iso.slice(0, iso.indexOf('T'));
  return atMs % dayMs === 0 ? day : `${day} ${iso.slice(-13, -8)} UTC`;
}

/** The last day before `endMs`, such as "2027-01-10", or `endMs` with its time if it is not midnight in UTC. */
export function lastDayText(endMs: number): string {
  return firstDayText(endMs % dayMs === 0 ? endMs - dayMs : endMs);
}

function amountText(count: SeatStep['count'], metered: SeatTimeline['metered'], isOfTokens: boolean): string {
  const noun = metered === undefined ? (isOfTokens ? 'token' : 'seat') : 'unit';
  const period = metered === undefined || metered === 'once' || count === 0 ? '' : ` a ${metered}`;
  return `${count || 'no'} ${pluralForm(Number(count), noun)}${period}`;
}

function remarks({ count, withoutGrace, overdraft }: SeatStep): string {
  const above = overdraft === undefined ? '' : ` (+${overdraft} overdraft)`;
  if (withoutGrace === undefined) return above;
  if (withoutGrace === 0 || count === 'uncounted') return `${above} in grace`;
  return `${above} (${count - withoutGrace} in grace)`;
}
