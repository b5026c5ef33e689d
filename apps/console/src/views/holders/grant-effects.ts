import { pluralForm } from '@lic/interfaces/internal';
import type { GrantPage } from '@lic/protocol/internal/api';
import { type Pool, poolKey } from '../../api/pools.ts';
import { countText, numberText } from '../../text/numbers.ts';

export type Grant = GrantPage['rows'][number];

/** The pool whose seats or tokens a grant takes. */
export function poolOf(grant: Grant, pools: readonly Pool[]): Pool | undefined {
  const key = poolKey(grant.takes ?? grant);
  return pools.find((pool) => poolKey(pool) === key);
}

const seatsOf = (grant: Grant): number => (grant.takes ?? grant).count;

/** What revoking a grant does. */
export function revocationText(grant: Grant, pool: Pool | undefined): string {
  const seats = seatSentences(grant, pool, 'when it stops, or shortly after its lease expires');
  const unbooked = grant.fromBooking ? ['Freed seats do not return to their booking.'] : [];
  return [endingSentence(grant), ...seats, ...unbooked].join(' ');
}

function endingSentence({ feature, user, host, via, booked }: Grant): string {
  if (booked !== undefined)
    return `The booking of ${feature} by ${user} on ${host} will be told to stop. Checkouts that were drawn from it continue.`;
  return via === undefined
    ? `The application that ${user} is running on ${host} will be told to stop using ${feature}.`
    : `The service ${via} on ${host} will be told to stop this use of ${feature} for ${user}.`;
}

/** What returning a borrow does. `timeMs` is license time. */
export function returnText(grant: Grant, pool: Pool | undefined, timeMs: number): string {
  const isEarly = timeMs < Date.parse(grant.until ?? '');
  const limit = isEarly ? pool?.earlyReturns : undefined;
  const needed = seatsOf(grant);
  if (limit !== undefined && limit.until === undefined)
    return 'The license does not allow early returns, so this return will be refused.';
  if (limit !== undefined && limit.left < needed)
    return `The license allows ${countText(limit.left, 'more early return')} in this period, and this borrow needs ${numberText(needed)}, so the return will be refused.`;
  return [
    ...seatSentences(grant, pool, 'immediately'),
    `The application on ${grant.host} can't be notified and may keep working until the borrow expires. Use this for a lost machine.`,
    ...(limit ? [`This leaves ${countText(limit.left - needed, 'early return')} in this period.`] : []),
  ].join(' ');
}

/** How many seats become free, and why the others don't. */
function seatSentences(grant: Grant, pool: Pool | undefined, when: string): string[] {
  const { takes, kept, user } = grant;
  const unit = pool?.tokens === undefined ? 'seat' : 'token';
  const amount = (count: number) => `${countText(count, unit)}${takes ? ` of ${takes.feature}` : ''}`;
  const { shared = 0, lingering = 0, assigned = 0 } = kept ?? {};
  const freed = seatsOf(grant) - shared - lingering - assigned;
  return [
    freed === 0 ? `No ${unit} will be freed.` : `${amount(freed)} will be freed ${when}.`,
    shared > 0 &&
      `${amount(shared)} ${pluralForm(shared, 'is', 'are')} shared with another checkout or borrow, and will stay in use.`,
    lingering > 0 && `${amount(lingering)} will linger, because of an earlier checkin.`,
    assigned > 0 && `The seat stays assigned to ${user} until you free it on the feature's page.`,
    freed > 0 &&
      pool !== undefined &&
      isExceededAfter(pool, freed) &&
      'More are in use than the license allows, so no one else can check out yet.',
  ].filter((sentence) => sentence !== false);
}

function isExceededAfter({ count, inUse, overdraft = 0 }: Pool, freed: number): boolean {
  return count !== 'uncounted' && inUse - freed >= count + overdraft;
}

/** What removing a holder does. */
export function removalText({ user, host }: Grant): string {
  return `Use this if an application has crashed or hung. All checkouts by ${user} on ${host} will be revoked, for every feature. Their seats are freed when the application stops or its lease expires, unless they are shared with other checkouts or assigned to a named user. Borrows, lingering seats and queued checkouts are not affected.`;
}
