import type { Sizing } from '@lic/protocol/api';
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
/** Need above the peak is inferred from waits and denials, which understate it. The margin grows by this share of it. */
const hiddenShare = 0.3;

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
  return {
    target,
    requests: model.requests,
    needed,
    growth: expected - needed,
    margin: safe - expected,
    present,
    proposed: model.outcomeWith(seats),
  };
}
