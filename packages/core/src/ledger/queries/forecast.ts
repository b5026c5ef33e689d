import { LicError } from '@lic/interfaces';
import { decideBorrow } from '../borrows/decide-borrow.ts';
import { withActiveFields } from '../checkout/checkout-request.ts';
import { decideAll, itemsOf } from '../checkout/multi-feature-checkout.ts';
import type { CheckoutCommand, CheckoutItem, SessionOpening } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import type { SeatsTaken } from '../contract/views.ts';
import { denyCredential, namedByKey } from '../denials/key-denials.ts';
import { denyMoreSessions } from '../denials/server-denials.ts';
import { decideConsumption } from '../meters/consume-request.ts';
import { needOf } from '../pools/claims.ts';
import { versionOf } from '../pools/sources.ts';
import { openedSession } from '../sessions/sessions.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';

/** A hypothetical checkout, with the fields that the leader would add. */
export type SupposedCheckout = CheckoutItem &
  Omit<SessionOpening, 'secretHash'> &
  Pick<CheckoutCommand, 'more' | 'booking' | 'pastQueue' | 'isHalted' | 'credential'> & {
    /** Whom the request is for, if not for the client's own user and project. */
    readonly holder?: Pick<CheckoutCommand, 'user' | 'project'>;
    /** Forecasts a consumption of metered units instead of a checkout. */
    readonly isConsumption?: boolean;
    /** Forecasts a borrow until this license time instead of a checkout. */
    readonly borrowedUntilMs?: number;
  };

/** Seats of one feature that a checkout would get, or units. */
export interface ForeseenSeats {
  readonly feature: string;
  readonly version: string;
  readonly count: number;
  /** The suite seats or tokens that the checkout would take. An already shared seat is not counted again. */
  readonly takes?: SeatsTaken;
}

/** The predicted outcome of a checkout: seats of each feature that it names, or none. */
export type Forecast =
  | { readonly granted: true; readonly seats: readonly ForeseenSeats[] }
  | { readonly granted: false; readonly denial: Denial };

/** Decides a checkout by a client that holds nothing yet, as of the last command, and changes nothing. */
export function forecast(state: LedgerState, supposed: SupposedCheckout): Forecast {
  const { user, host, project, product, holder, isConsumption, borrowedUntilMs, ...request } = supposed;
  const command = withActiveFields(state, {
    kind: 'checkout',
    at: state.timeMs,
    session: '',
    seq: 1,
    awaited: 1,
    attempt: 1,
    epoch: 0,
    ...request,
    ...holder,
  });
  const full = denyMoreSessions(state, command);
  if (full !== undefined) return { granted: false, denial: full };
  const opening = {
    secretHash: '',
    user,
    host,
    ...(project === undefined ? {} : { project }),
    ...(product === undefined ? {} : { product }),
  };
  const session = openedSession(state, namedByKey(state, opening, command), { serial: 0, id: '', attempt: 1 });
  const barred = denyCredential(state, { session, holder: holderFor(state, session, command) }, command);
  if (barred !== undefined) return { granted: false, denial: barred };
  if (isConsumption === true) {
    const found = decideConsumption(state, session, command);
    if ('code' in found) return { granted: false, denial: found };
    const { pool, count } = found;
    return { granted: true, seats: [{ feature: pool.featureName, version: pool.version.text, count }] };
  }
  if (borrowedUntilMs !== undefined) {
    const borrow = { ...command, kind: 'borrow', borrow: '', untilMs: borrowedUntilMs } as const;
    const found = decideBorrow(state, session, borrow, needOf(command));
    if ('code' in found) return { granted: false, denial: found };
    const { feature, count } = command;
    return { granted: true, seats: [{ feature, version: versionOf(found).text, count }] };
  }
  const decision = decideAll(state, session, command);
  // Seats that were taken for the decision have been given back, so the hash is unchanged.
  state.offers.clear();
  state.settle();
  if (decision.kind === 'wait') throw new LicError('INTERNAL', 'A checkout that does not wait was queued.');
  if (decision.kind === 'deny') return { granted: false, denial: decision.denial };
  const features = itemsOf(command);
  const seats = decision.parts.map(({ source, count }, at) => {
    const { pool, covered } = source;
    const seen = { feature: features[at]!.feature, version: versionOf(source).text, count };
    if (covered === undefined) return seen;
    const takes = { feature: pool.featureName, version: pool.version.text, count: count * covered.price };
    return { ...seen, takes };
  });
  return { granted: true, seats };
}
