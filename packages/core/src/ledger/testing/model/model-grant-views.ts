import { compareVersions } from '../../../license/feature-versions.ts';
import type { HolderView } from '../../contract/views.ts';
import type { Borrowed, Held, Lingering } from './model-records.ts';
import type { ModelGrant } from './model-replies.ts';
import { licensedEndMs, type ModelPool, versionIn } from './model-terms.ts';

// Converts the model's grants to the ledger's views.

const withoutSession = { session: '', leaseMs: 0, holdMs: 0, reclaim: 'lease' as const, checkoutSeq: 0 };

/** `pool` is undefined if the license no longer names it. */
export function viewHeld(grant: Held, holder: HolderView, pool: ModelPool | undefined): ModelGrant {
  return {
    session: grant.session,
    ...seatsOf(grant),
    ...originOf(grant),
    ...holder,
    sinceMs: grant.sinceMs,
    state: grant.ending === null ? 'active' : 'ending',
    leaseMs: grant.leaseMs,
    holdMs: grant.holdMs,
    reclaim: grant.reclaim,
    checkoutSeq: grant.seq,
    ...(pool !== undefined && Number.isFinite(licensedEndMs(pool)) ? { expiresAtMs: licensedEndMs(pool) } : {}),
    ...(pool !== undefined && grant.sinceMs >= licensedEndMs(pool) ? { inGrace: true as const } : {}),
    ...(grant.isOverdraft ? { overdraft: true as const } : {}),
    ...vendorDataOf(pool),
    ...shareOf(grant),
    ...bookingOf(grant),
    ...(grant.ending === null ? {} : { ending: grant.ending }),
  };
}

export function viewLingering({ pool, count, user, host, sinceMs, untilMs }: Lingering): ModelGrant {
  const [feature = '', version = ''] = pool.split(' ');
  return { ...withoutSession, feature, version, count, user, host, sinceMs, state: 'lingering', untilMs };
}

export function viewBorrowed(borrow: Borrowed, pool: ModelPool | undefined): ModelGrant {
  const { user, host, sinceMs, untilMs } = borrow;
  const shown = { ...vendorDataOf(pool), ...shareOf(borrow), ...originOf(borrow) };
  return { ...withoutSession, ...seatsOf(borrow), user, host, sinceMs, state: 'borrowed', ...shown, untilMs };
}

function originOf({ origin, as, pool }: Held | Borrowed): Pick<ModelGrant, 'grantedVersion'> {
  const grantedVersion = versionIn(origin?.granted ?? as ?? pool);
  return compareVersions(grantedVersion, versionIn(as ?? pool)) === 0 ? {} : { grantedVersion };
}

function vendorDataOf(pool: ModelPool | undefined): Pick<ModelGrant, 'vendorData'> {
  const vendorData = pool?.parts[0]?.vendorData;
  return vendorData === undefined ? {} : { vendorData };
}

function bookingOf({ booking, booked, price }: Held): Pick<ModelGrant, 'booked' | 'fromBooking'> {
  if (booked !== undefined) return { booked: { count: booked / price, seats: booked } };
  return booking === undefined ? {} : { fromBooking: true };
}

function shareOf({ share }: Pick<Held, 'share'>): Pick<ModelGrant, 'share'> {
  return share === null ? {} : { share: share.first };
}

/** The requested seats, and the suite seats or tokens that they take, if any. */
function seatsOf({ pool, as, price, count }: Pick<Held, 'pool' | 'as' | 'price' | 'count'>) {
  const [name = '', poolVersion = ''] = pool.split(' ');
  if (as === null) return { feature: name, version: poolVersion, count };
  const [feature = '', version = ''] = as.split(' ');
  return { feature, version, count: Math.floor(count / price), takes: { feature: name, version: poolVersion, count } };
}
