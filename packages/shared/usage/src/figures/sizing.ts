import type { Sizing } from '@lic/protocol/internal/api';
import type { DemandModel } from './demand-model.ts';
import { forecast, quantile } from './forecast.ts';
import type { Row } from './rows.ts';

/** Fewer requests without a seat may be chance, so they justify no purchase. */
const shortRequestsMin = 5;
/**
 * One busy hour leaves several requests short, and can decide a record of a few weeks. So their number must exceed what
 * the target allows by this many square roots of it: two standard errors, if they come in fours.
 */
const briefRecord = { weeksBelow: 12, chanceRoots: 4 } as const;
/** Need above the peak is estimated from waits and denials. The margin grows by this share of it. */
const hiddenShare = 0.2;
const doubt = {
  /** A count gets a range if this share of the need is estimated, or if unclear retries would add this share of requests. */
  estimatedShareMin: 0.25,
  unclearShareMin: 0.1,
  /** The range allows the estimated part to be wrong by this share. */
  error: 0.5,
  /** A job that retries in a loop has any number of denials, so they multiply the upper end by at most this. */
  unclearFactorMax: 3,
} as const;

/**
 * Finds the count of a pool that meets a target, in percent. A purchase counts on the overdraft, and a reduction does
 * not, since a vendor may charge for it. The margin alone is no reason to buy.
 */
export function sizingOf({ totals, count }: Row, model: DemandModel, target: number): Sizing {
  const [licensed, overdraft, share] = [count.licensed ?? 0, count.overdraft ?? 0, target / 100];
  const ahead = forecast(totals.needs.weeks, share);
  // Seats that were taken before the period and kept have no request in it.
  const past = Math.max(quantile(model.needs, share), quantile(totals.levels, share));
  const future = Math.max(past, ahead.expected);
  const hidden = hiddenShare * Math.max(0, past - totals.peak);
  const [needed, expected, safe] = [Math.ceil(past), Math.ceil(future), Math.ceil(future + ahead.margin + hidden)];
  const present = model.outcomeWith(licensed);
  const allowed = (1 - share) * model.requests;
  const isBrief = totals.needs.weeks.size < briefRecord.weeksBelow;
  const shortMin = Math.max(shortRequestsMin, isBrief ? allowed + briefRecord.chanceRoots * Math.sqrt(allowed) : 0);
  const mustBuy = expected > licensed + overdraft && (expected > needed || present.short >= shortMin);
  const seats = mustBuy ? safe - overdraft : Math.min(licensed, Math.max(1, safe));
  const sizing = {
    target,
    requests: model.requests,
    needed,
    growth: expected - needed,
    margin: safe - expected,
    present,
    proposed: model.outcomeWith(seats),
  };
  const range = rangeOf(sizing, totals, overdraft);
  return { ...sizing, ...(range && { range }) };
}

/** The counts between which the right one probably lies, if much of the demand is not in the record as use. */
function rangeOf(sizing: Sizing, { peak, needs }: Row['totals'], overdraft: number): Sizing['range'] {
  const { requests, needed, growth, margin, present, proposed } = sizing;
  const estimated = Math.max(0, needed - peak);
  const unclearRetries = needs.unclearRetries >= doubt.unclearShareMin * requests ? needs.unclearRetries : 0;
  const isMuch = estimated >= doubt.estimatedShareMin * needed || present.short > requests / 2;
  const isEstimated = estimated > 0 && isMuch && proposed.seats > present.seats;
  if (present.short === 0 || !(isEstimated || unclearRetries > 0)) return undefined;
  const factor = Math.min(1 + unclearRetries / requests, doubt.unclearFactorMax);
  const low = Math.floor(needed - doubt.error * estimated) + growth - overdraft;
  const high = Math.ceil(factor * (needed + doubt.error * estimated)) + growth + margin - overdraft;
  return {
    low: Math.min(Math.max(low, present.seats), proposed.seats),
    high: Math.max(high, proposed.seats),
    estimated,
    unclearRetries,
  };
}
