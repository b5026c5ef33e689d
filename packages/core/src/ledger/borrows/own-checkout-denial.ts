import type { Denial } from '../contract/denial.ts';
import { storedExplanation } from '../contract/denial-wording.ts';
import { ownSeatBorrowsVersion } from '../contract/ledger-versions.ts';
import type { Claimant } from '../pools/claims.ts';
import { isSameUser } from '../pools/holders.ts';
import { isNamed } from '../pools/named-users.ts';
import { holdersSearchedMax } from '../pools/pools.ts';
import { grantsOf } from '../sessions/sessions.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Grant, Session, Source } from '../state/records.ts';
import { borrowKey, type Obstacle, obstacleIn } from './own-seats.ts';

/** A claimant with a session, whose grants can be listed. */
export interface Borrower extends Claimant {
  readonly session: Session;
}

type Cause = Obstacle | 'unshared' | 'otherHost' | 'otherSeat' | 'sharersMax';

const checkInFirst = 'Check it in, and borrow when a seat is free.';

// The state hash covers these texts. They contain no names, so a masked denial can keep them.
const explanations: Record<Cause, string> = {
  unshared: `the license does not share its seat by user and host, so a borrow needs another seat. ${checkInFirst}`,
  otherHost: `it is on another host, so a borrow needs another seat. ${checkInFirst}`,
  otherSeat: `this borrow can't share its seat, because of its version, display or sharing key. ${checkInFirst}`,
  sharersMax: `its seat has as many sharers as the license allows. ${checkInFirst}`,
  borrowed: 'its seat is already borrowed, and a seat can have only one borrow. Use that borrow, or return it first.',
  ending: 'it is ending, so its seat can no longer be borrowed. Borrow when it has ended and a seat is free.',
  aboveCount:
    "more seats are in use than the licensed count, and overdraft can't be borrowed. Borrow when fewer are in use.",
};

/**
 * Rewords the denial of a borrow that lacks seats, if its user holds a seat that it can't share. The usual advice, to
 * ask the holders, would be wrong then.
 *
 * @param sources The sources that the borrow was denied.
 */
export function withOwnCheckout(
  state: LedgerState,
  denial: Denial,
  borrower: Borrower,
  sources: readonly Source[],
): Denial {
  if (state.version < ownSeatBorrowsVersion) return denial;
  // A `max` rule also counts the versions that can't serve the borrow.
  const counted = denial.code === 'MAX_REACHED' ? state.features.get(denial.feature)!.sources : sources;
  for (const source of counted) {
    const count = denial.requested * (source.covered?.price ?? 1);
    const grant = ownGrantIn(source, borrower.session);
    const cause = grant && causeOf(state, grant, borrower, sources.includes(source) ? count : undefined);
    if (cause === undefined) continue;
    const explanation = `Your own checkout is in the way: ${explanations[cause]}`;
    return { ...denial, message: denial.message.replace(storedExplanation(denial.code), explanation) };
  }
  return denial;
}

/** A grant of the session or else of its user, preferably on the same host. O(`holdersSearchedMax`). */
function ownGrantIn({ pool }: Source, session: Session): Grant | undefined {
  if (isNamed(pool)) return undefined;
  const searched = grantsOf(session).filter((grant) => grant.pool === pool && grant.holder?.via === undefined);
  let grant = pool.lastGrant;
  for (let seen = 0; grant !== undefined && seen < holdersSearchedMax; seen++, grant = grant.previous)
    if (isSameUser(pool, identityOf(grant).user, session.user) && session.user !== '') searched.push(grant);
  const checkouts = searched.filter(({ booked }) => booked === undefined);
  return checkouts.find((one) => one.session.host === session.host) ?? checkouts[0];
}

/**
 * Why the borrow can't share the grant's seat. Undefined if it can.
 *
 * @param count The seats that the borrow would take of the grant's pool; undefined if that pool can't serve it.
 */
function causeOf(state: LedgerState, grant: Grant, borrower: Borrower, count: number | undefined): Cause | undefined {
  const { pool, share } = grant;
  if (grant.endingReason !== undefined) return 'ending';
  if (!pool.sharedBy.includes('user') || !pool.sharedBy.includes('host') || share === undefined) return 'unshared';
  if (grant.session.host !== borrower.session.host) return 'otherHost';
  if (count === undefined || share.key !== borrowKey(state, pool, borrower)) return 'otherSeat';
  const open = pool.holders.get(share.key)!.open.first();
  return open === undefined
    ? (obstacleIn(state, pool, share, count) ?? 'sharersMax')
    : obstacleIn(state, pool, open, count);
}
