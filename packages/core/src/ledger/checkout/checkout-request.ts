import type { CheckoutCommand, CheckoutItem } from '../commands/commands.ts';
import type { Denial } from '../contract/denial.ts';
import { bookingsVersion, termsVersion } from '../contract/ledger-versions.ts';
import type { LedgerReply } from '../contract/replies.ts';
import { denyHopeless } from '../denials/hopeless-denials.ts';
import { noteDenial } from '../denials/repeated-denials.ts';
import { assignSeatOnFirstUse } from '../pools/named-seat-assignment.ts';
import { remember } from '../sessions/remembered-results.ts';
import { holderFor } from '../state/holder-identity.ts';
import type { LedgerState } from '../state/ledger-state.ts';
import { viewGrant, viewQueuedCheckout } from '../state/record-views.ts';
import type { Grant, QueuedCheckout, Session } from '../state/records.ts';
import { decideCheckout } from './decide-checkout.ts';
import { takeGrant } from './grants.ts';
import { decideAll, itemsOf, singlesOf } from './multi-feature-checkout.ts';
import { dropQueuedCheckout, enqueue } from './queue.ts';
import { waitForLimit } from './wait-for-limit.ts';

/** Runs a checkout that is not a repeat: decides it, and then takes the seats, queues it, or stores the denial. */
export function runCheckout(state: LedgerState, session: Session, request: CheckoutCommand): LedgerReply {
  const { epoch } = session;
  const command = withActiveFields(state, request);
  const decision = decideAll(state, session, command);
  switch (decision.kind) {
    case 'take': {
      const { address = '', booking, book: isBooking = false } = command;
      const holder = holderFor(state, session, command);
      // The fields are copied one by one, because an object spread costs as much as the rest of a checkout.
      const grants = itemsOf(command).map(({ display = '', shareKey = '' }, at) => {
        const { source, count, drawsFrom, replaces } = decision.parts[at]!;
        if (!isBooking) assignSeatOnFirstUse(state, source.pool, (holder ?? session).user);
        return takeGrant(state, {
          session,
          holder,
          source,
          count,
          drawsFrom,
          replaces,
          display,
          shareKey,
          address,
          booking,
          isBooking,
          checkoutSeq: command.seq + at,
          fromQueue: false,
        });
      });
      return granted(epoch, grants, command);
    }
    case 'wait': {
      const found =
        command.book === true ? enqueueBooking(state, session, command) : [enqueue(state, session, command, decision)];
      return 'code' in found ? waitOrDeny(state, session, command, found) : queued(state, epoch, found);
    }
    case 'deny':
      return waitOrDeny(state, session, command, decision.denial);
  }
}

function waitOrDeny(state: LedgerState, session: Session, command: CheckoutCommand, denial: Denial): LedgerReply {
  const found = waitForLimit(state, session, command, denial);
  return 'code' in found ? denied(state, session, command, found) : queued(state, session.epoch, found);
}

function queued(state: LedgerState, epoch: number, parts: readonly QueuedCheckout[]): LedgerReply {
  const entries = parts.map(viewQueuedCheckout);
  for (const entry of entries) state.events.push({ kind: 'queued', entry, user: entry.user, host: entry.host });
  return { kind: 'queued', epoch, entry: entries[0]! };
}

/**
 * Queues all features of a booking, or none if one of them may not wait. Each entry already counts against the policy's
 * limits when the next is decided.
 */
function enqueueBooking(state: LedgerState, session: Session, command: CheckoutCommand): QueuedCheckout[] | Denial {
  const featuresToBook = itemsOf(command).map(({ feature }) => feature);
  const entries: QueuedCheckout[] = [];
  for (const single of singlesOf(command)) {
    const decision = decideCheckout(state, session, single, true);
    if (decision.kind === 'wait') entries.push(enqueue(state, session, single, decision, featuresToBook));
    // The features may be hopeless only together, if they need the same pool.
    const denial = decision.kind === 'deny' ? decision.denial : denyHopeless(state, entries);
    if (denial === undefined) continue;
    for (const entry of entries) dropQueuedCheckout(state, entry);
    return denial;
  }
  return entries;
}

function denied(state: LedgerState, session: Session, command: CheckoutCommand, denial: Denial): LedgerReply {
  const holder = holderFor(state, session, command) ?? session;
  noteDenial(state, holder, asDenied(command, denial), { code: denial.code, address: command.address });
  remember(state, session, { seq: command.seq, type: 'denied', text: JSON.stringify(denial) });
  return { kind: 'denied', epoch: session.epoch, denial };
}

/**
 * Drops the fields of a checkout that servers of the active ledger version ignore, so that all servers decide alike.
 */
export function withActiveFields(state: LedgerState, command: CheckoutCommand): CheckoutCommand {
  const isPlain = command.booking === undefined && command.book === undefined;
  if (state.version >= bookingsVersion && (isPlain || command.booking !== undefined)) return command;
  const { booking: _booking, book: _book, ...unbooked } = command;
  if (state.version >= termsVersion) return unbooked;
  const {
    releasedAt: _releasedAt,
    display: _display,
    shareKey: _shareKey,
    address: _address,
    countMin: _countMin,
    more: _more,
    ...known
  } = unbooked;
  return known;
}

/** The item of a checkout that the denial is about. */
function asDenied(command: CheckoutCommand, { feature }: Denial): CheckoutItem {
  return itemsOf(command).find((item) => item.feature === feature) ?? command;
}

export function granted(epoch: number, grants: readonly Grant[], { more }: CheckoutCommand): LedgerReply {
  const [first, ...others] = grants.map(viewGrant);
  return { kind: 'granted', epoch, grant: first!, ...(more === undefined ? {} : { more: others }) };
}
