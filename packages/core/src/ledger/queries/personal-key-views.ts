import { allSteps } from '../../steps/all-steps.ts';
import type { PersonalKeyView, PersonalKeyViews, UserHoldings } from '../contract/personal-keys.ts';
import type { GrantView, NamedSeatView } from '../contract/views.ts';
import { userKey } from '../pools/holders.ts';
import { identityOf } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { type StoredKey, standingOf } from '../state/personal-key-table.ts';
import { viewBorrow, viewGrant, viewNamedSeat } from '../state/record-views.ts';
import { seatsAsked } from '../state/records.ts';

/** Views of personal keys for a server, which must not block. Commands may be applied between the steps. */
export interface PersonalKeySteps {
  /** Like `personalKeys`, but lazily and unsorted. */
  walkPersonalKeys(): Iterable<PersonalKeyView>;
  /** Like `holdingsOfUsers`, with one record in each step. */
  holdingsInSteps(names: readonly string[]): Generator<void, ReadonlyMap<string, UserHoldings>>;
}

/** @param state Returns the present state, which a restored snapshot replaces. */
export function personalKeyViews(state: () => LedgerState): PersonalKeyViews & PersonalKeySteps {
  const table = () => state().personalKeys;
  const view = (stored: StoredKey): PersonalKeyView => {
    const { name, key, isJob, untilMs, sinceMs } = stored;
    const lasting = {
      name,
      key,
      isJob,
      ...(stored.isService && { isService: true as const }),
      standing: standingOf(stored, state().timeMs),
    };
    return untilMs === undefined ? lasting : { ...lasting, untilMs, ...(sinceMs !== undefined && { sinceMs }) };
  };
  return {
    personalKeys: () => [...table().current.values()].map(view).sort((a, b) => (a.name < b.name ? -1 : 1)),
    *walkPersonalKeys() {
      // A key that replaces another goes to the end of the table, where a walk would meet its name again.
      for (const stored of [...table().current.values()]) yield view(stored);
    },
    formerPersonalKeys: () => [...table().former.values()].map(view),
    personalKeyBy(key) {
      const stored = table().get(key);
      return stored && view(stored);
    },
    personalKeysOf: (name) => table().of(name).map(view),
    requiresPersonalKeys: () => table().isRequired,
    canonicalUser: (name) => table().canonical(name),
    holdingsOfUsers: (names) => allSteps(holdingsOfUsers(state(), names)),
    holdingsInSteps: (names) => holdingsOfUsers(state(), names),
  };
}

interface Tally {
  seats: number;
  readonly activeGrants: GrantView[];
  readonly borrows: GrantView[];
  readonly namedSeats: NamedSeatView[];
}

function* holdingsOfUsers(
  state: LedgerState,
  names: readonly string[],
): Generator<void, ReadonlyMap<string, UserHoldings>> {
  const found = new Map<string, Tally>();
  const byName = new Map<string, Tally>();
  const byUser = new Map<string, Tally>();
  for (const name of names) {
    yield;
    const key = state.personalKeys.canonical(name);
    const tally = found.get(key) ?? { seats: 0, activeGrants: [], borrows: [], namedSeats: [] };
    found.set(key, tally);
    byName.set(name, tally);
    byUser.set(userKey(state, name), tally);
  }
  // Seats ignore case by default, and keys don't. So a spelling without a key of its own counts for its user's key.
  const heldBy = (user: string): Tally | undefined =>
    found.get(state.personalKeys.canonical(user)) ??
    (state.personalKeys.of(user).length === 0 ? byUser.get(userKey(state, user)) : undefined);
  for (const grant of state.grants.walk()) {
    for (const held of new Set([heldBy(identityOf(grant).user), heldBy(grant.session.user)])) {
      if (held === undefined) continue;
      held.seats += seatsAsked(grant);
      if (grant.endingReason === undefined) held.activeGrants.push(viewGrant(grant));
    }
    yield;
  }
  for (const borrow of state.borrows.walk()) {
    const held = heldBy(borrow.user);
    if (held !== undefined) {
      held.seats += seatsAsked(borrow);
      held.borrows.push(viewBorrow(borrow));
    }
    yield;
  }
  for (const seat of state.namedSeats.walk()) {
    if (!seat.isFree) heldBy(seat.user)?.namedSeats.push(viewNamedSeat(seat));
    yield;
  }
  return byName;
}
