import type { PolicyIndex } from '../../policy/policy-index.ts';
import { usableSeatsVersion } from '../contract/ledger-versions.ts';
import { type Identified, identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { FieldsOf } from '../state/record-fields.ts';
import { kinds } from '../state/record-kinds.ts';
import { viewLinger } from '../state/record-views.ts';
import type { Borrow, DeferredLinger, Grant, Linger, Pool } from '../state/records.ts';
import type { Claimant } from './claims.ts';
import { dropUnusedHolder, holderKey, holderOf, noteOffer, ownKey } from './holders.ts';

/** The grant or borrow that had the seats. */
type Returned = Pick<Grant, 'serial' | 'pool' | 'share' | 'sinceMs' | 'booking' | 'display' | 'address'> & Identified;

/** Makes returned seats linger. */
export function linger(state: LedgerState, grant: Returned, seats: number, untilMs: number): void {
  const { pool, display, address } = grant;
  const { user, host, project, product } = identityOf(grant);
  const key = grant.share?.key ?? ownKey(pool, { user, host });
  const record = newLinger({
    serial: state.nextSerial(),
    pool,
    grant: grant.serial,
    key,
    user,
    host,
    count: seats,
    sinceMs: grant.sinceMs,
    untilMs,
    booking: grant.booking,
    requester: state.version < usableSeatsVersion ? undefined : { user, host, project, product, display, address },
  });
  state.add(record);
  linkLinger(state, record);
  noteOffer(state, pool.holders.get(key)!);
  state.events.push({ kind: 'lingering', grant: viewLinger(record) });
}

/** Notes that seats of a borrow have to linger until `untilMs`, if the borrow ends before that. */
export function deferLinger(state: LedgerState, borrow: Borrow, { count, untilMs }: DeferredLinger): void {
  const known = borrow.deferredLinger;
  const earlier = known !== undefined && known.untilMs > state.timeMs ? known : { count: 0, untilMs: 0 };
  state.touch(borrow);
  borrow.deferredLinger = { count: Math.max(earlier.count, count), untilMs: Math.max(earlier.untilMs, untilMs) };
}

export function newLinger(fields: FieldsOf<'linger'>): Linger {
  const { untilMs, serial } = fields;
  const inPool = { untilMs, serial, heapIndex: -1 };
  return { kind: kinds.linger, ...fields, isDirty: true, isLive: true, heapIndex: -1, inPool };
}

/** Adds lingering seats to the indexes. */
export function linkLinger(state: LedgerState, record: Linger): void {
  const { pool } = record;
  const holder = holderOf(pool, record.key);
  // Usually the record is the newest.
  const at = holder.lingers.findIndex(({ serial }) => serial > record.serial);
  if (at < 0) holder.lingers.push(record);
  else holder.lingers.splice(at, 0, record);
  holder.lingering += record.count;
  pool.lingers++;
  pool.inUse += record.count;
  state.lingerEnds.add(record);
  pool.knownEnds.add(record.inPool);
  countLingering(state, record, record.count);
}

/** Counts `seats` more lingering seats, or fewer if negative, in the reservations of their holder. */
export function countLingering(state: LedgerState, record: Linger, seats: number): void {
  useReservations(state.policy, record, seats);
  useReservations(state.nextPolicy?.index, record, seats);
}

/** The same for one policy. `max` rules don't count lingering seats. */
export function useReservations(policy: PolicyIndex | undefined, { pool, requester }: Linger, seats: number): void {
  if (policy === undefined || requester === undefined) return;
  const { reservations } = policy.of(pool.featureName);
  for (const { counted, subject } of policy.evaluate(pool.featureName, requester).reserve)
    reservations.change(counted, (tally) => tally.add(subject, seats, undefined));
}

/** Deletes lingering seats that are free again or used by their holder. */
export function endLinger(state: LedgerState, record: Linger): void {
  state.delete(record);
  unlinkLinger(state, record);
  state.events.push({ kind: 'lingered', grant: viewLinger(record) });
}

export function unlinkLinger(state: LedgerState, record: Linger): void {
  const { pool } = record;
  state.lingerEnds.delete(record);
  pool.knownEnds.delete(record.inPool);
  const holder = pool.holders.get(record.key)!;
  holder.lingers.splice(holder.lingers.indexOf(record), 1);
  holder.lingering -= record.count;
  pool.lingers--;
  pool.inUse -= record.count;
  countLingering(state, record, -record.count);
  dropUnusedHolder(pool, record.key);
}

/** The lingering seats of the claim's holder, oldest first. */
export function lingersFor(pool: Pool, claim: Claimant): readonly Linger[] {
  const key = pool.lingers === 0 ? undefined : holderKey(pool, claim);
  return (key === undefined ? undefined : pool.holders.get(key)?.lingers) ?? [];
}

/** Uses up to `seats` of the holder's lingering seats, oldest first, instead of free ones. */
export function reuse(state: LedgerState, pool: Pool, claim: Claimant, seats: number): void {
  const key = holderKey(pool, claim);
  let left = seats;
  while (left > 0 && key !== undefined) {
    const linger = pool.holders.get(key)?.lingers[0];
    if (linger === undefined) return;
    const used = Math.min(left, linger.count);
    left -= used;
    if (used === linger.count) {
      endLinger(state, linger);
      continue;
    }
    state.touch(linger);
    linger.count -= used;
    pool.inUse -= used;
    countLingering(state, linger, -used);
    pool.holders.get(key)!.lingering -= used;
    state.events.push({ kind: 'lingering', grant: viewLinger(linger) });
  }
}

/** Restores lingering seats that the current command has used. `count`: how many lingered before. */
export function relinger(state: LedgerState, record: Linger, count: number): void {
  if (record.isLive) {
    const more = count - record.count;
    record.count = count;
    record.pool.inUse += more;
    countLingering(state, record, more);
    record.pool.holders.get(record.key)!.lingering += more;
    return;
  }
  record.count = count;
  state.revive(record);
  linkLinger(state, record);
}
