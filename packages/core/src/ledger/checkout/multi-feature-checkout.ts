import { resizeBooking } from '../bookings/booked-seats.ts';
import type { CheckoutCommand, CheckoutItem } from '../commands/commands.ts';
import { termsVersion } from '../contract/ledger-versions.ts';
import { withRule } from '../denials/deciding-rule.ts';
import { deny } from '../denials/deny.ts';
import { denyHopeless } from '../denials/hopeless-denials.ts';
import type { Request } from '../policy/reach.ts';
import type { Part } from '../pools/claims.ts';
import { lingersFor, relinger } from '../pools/lingering.ts';
import { grantsPerSessionMax } from '../state/checkout-limits.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import type { Grant, Linger, Session } from '../state/records.ts';
import { type Decision, decideCheckout, isLackOfSeats, requestOf } from './decide-checkout.ts';
import { dropGrant, takeGrant } from './grants.ts';

/** The items of a checkout, one for each feature. An item's sequence number is the checkout's plus its index. */
export function itemsOf(command: CheckoutCommand): readonly CheckoutItem[] {
  return command.more === undefined ? [command] : [command, ...command.more];
}

/** Splits a checkout into one single-feature checkout for each of its items. */
export function singlesOf(command: CheckoutCommand): readonly CheckoutCommand[] {
  return itemsOf(command).map((item, at) =>
    at === 0 ? command : { ...bare(command), ...item, seq: command.seq + at },
  );
}

/** The last sequence number that a request takes. */
export function lastSeqOf(
  state: LedgerState,
  request: { readonly seq: number; readonly more?: readonly CheckoutItem[] },
): number {
  return request.seq + (state.version >= termsVersion ? (request.more?.length ?? 0) : 0);
}

/**
 * The decision on a checkout of any number of features: either all features are taken, or the first unavailable feature
 * is denied.
 */
export type FullDecision =
  | { readonly kind: 'take'; readonly parts: readonly Part[] }
  | Exclude<Decision, { kind: 'take' }>;

/**
 * Decides a checkout that is run for the first time, by the active ledger version. Each feature is decided as if the
 * features before it had been taken: one seat of a suite may serve several, and no token is spent twice. Changes
 * nothing.
 */
export function decideAll(state: LedgerState, session: Session, command: CheckoutCommand): FullDecision {
  const { more = [] } = command;
  if (more.length === 0) {
    const decision = decideCheckout(state, session, command);
    return decision.kind === 'take' ? { kind: 'take', parts: [decision] } : decision;
  }
  const invalid = findInvalid(command);
  if (invalid !== undefined)
    return { kind: 'deny', denial: withRule(state, deny('INVALID_REQUEST', command, invalid)) };
  const grantsMax = grantsPerSessionMax(state);
  if (session.grants + session.queued + more.length >= grantsMax) {
    const what = `The limit of one client is ${grantsMax} checkouts.`;
    return { kind: 'deny', denial: withRule(state, deny('TOO_MANY_GRANTS', command, what)) };
  }
  const trial = new Trial(state, session);
  try {
    const parts: Part[] = [];
    const requests: Request[] = [];
    for (const single of singlesOf(command)) {
      const decision = decideCheckout(state, session, single);
      if (decision.kind === 'deny' && parts.length > 0 && isLackOfSeats(decision.denial)) {
        const hopeless = denyHopeless(state, [...requests, requestOf(state, session, single)]);
        // An earlier feature has seats now, even if reservations would keep them from it in an empty pool.
        if (hopeless?.feature === single.feature) return { kind: 'deny', denial: hopeless };
      }
      if (decision.kind !== 'take') return decision;
      requests.push({ ...requestOf(state, session, single), count: decision.count });
      parts.push(decision);
      // Only seats of a suite, or tokens, can serve another of the features as well.
      if (decision.source.pool.covered.size > 0 && decision.replaces === undefined) trial.take(decision, single);
    }
    return { kind: 'take', parts };
  } finally {
    trial.takeBack();
  }
}

/** Grants that are taken for the decision only, and reverted. */
class Trial {
  readonly #state: LedgerState;
  readonly #session: Session;
  readonly #serial: number;
  readonly #events: number;
  /** Each grant with its holder's lingering seats and its booking, and their counts from before it was taken. */
  readonly #taken: {
    readonly grant: Grant;
    readonly lingers: readonly (readonly [Linger, number])[];
    readonly drawn: readonly [Grant, number] | undefined;
  }[] = [];

  constructor(state: LedgerState, session: Session) {
    this.#state = state;
    this.#session = session;
    this.#serial = state.serial;
    this.#events = state.events.length;
  }

  take({ source, count, drawsFrom }: Part, command: CheckoutCommand): void {
    const { seq, display = '', shareKey = '', address = '', booking, book: isBooking = false } = command;
    const holder = holderFor(this.#state, this.#session, command);
    const who = { session: this.#session, holder, display, shareKey, address, booking, isBooking };
    const drawn = drawsFrom && ([drawsFrom, drawsFrom.count] as const);
    const lingers = lingersFor(source.pool, who).map((linger) => [linger, linger.count] as const);
    const grant = takeGrant(this.#state, { ...who, source, count, drawsFrom, checkoutSeq: seq, fromQueue: false });
    this.#taken.push({ grant, lingers, drawn });
  }

  takeBack(): void {
    for (const { grant, lingers, drawn } of this.#taken.reverse()) {
      dropGrant(this.#state, grant);
      if (drawn !== undefined) resizeBooking(this.#state, drawn[0], drawn[1] - drawn[0].count);
      for (const [linger, count] of lingers) relinger(this.#state, linger, count);
    }
    this.#state.serial = this.#serial;
    this.#state.events.length = this.#events;
  }
}

/** The checkout without the fields of its first feature. */
function bare(first: CheckoutCommand): CheckoutCommand {
  const {
    version: _version,
    releasedAt: _releasedAt,
    display: _display,
    shareKey: _shareKey,
    countMin: _countMin,
    ...rest
  } = first;
  return rest;
}

function findInvalid(command: CheckoutCommand): string | undefined {
  const names = itemsOf(command).map(({ feature }) => feature);
  const twice = names.find((name, at) => names.indexOf(name) < at);
  if (twice !== undefined) return `"${twice}" is named twice: ask for more seats of it at once.`;
  if ((command.waitMs ?? 0) > 0 && command.book !== true)
    return 'Several features at once wait in no queue: check out without a wait.';
  return undefined;
}
