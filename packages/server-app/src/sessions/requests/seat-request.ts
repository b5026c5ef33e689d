import { type CheckoutCommand, type CheckoutItem, type DenialCode, type Ledger, sha256Hex } from '@lic/core';
import type { Shortage } from '@lic/core/internal/ledger';
import type { SessionMessage } from '@lic/protocol/internal';
import { itemOf } from './session-commands.ts';

/** A request for seats or units. */
export type SeatRequest = Extract<SessionMessage, { t: 'checkout' | 'borrow' | 'consume' }>;

export function isSeatRequest(message: SessionMessage): message is SeatRequest {
  return message.t === 'checkout' || message.t === 'borrow' || message.t === 'consume';
}

/** All features that a request names. */
export function itemsOf(message: SeatRequest): readonly CheckoutItem[] {
  return [message, ...((message.t === 'checkout' && message.more) || [])].map(itemOf);
}

/** The user and the project that a request names in place of its session's. */
export function namesIn(message: SessionMessage): Pick<CheckoutCommand, 'user' | 'project'> {
  if (message.t !== 'checkout' && message.t !== 'consume') return {};
  const { user, project } = message;
  return { ...(user !== undefined && { user }), ...(project !== undefined && { project }) };
}

/** What a denied request lacks, if the end of another session could cure its denial. */
export function shortageOf(code: DenialCode, items: Shortage['items']): Shortage | undefined {
  if (code === 'MAX_REACHED' || code === 'QUEUE_FULL') return { items, isLimit: true };
  return code === 'NO_SEATS' || code === 'RESERVED' || code === 'WAIT_OVER' ? { items, isLimit: false } : undefined;
}

/** The circumstances of a forecast. */
export interface Supposition {
  readonly address: string;
  readonly credential: string | undefined;
  readonly isPastQueue: boolean;
  /** The seats that requests in flight ask for. They are not in the ledger yet, but will take their seats first. */
  readonly askedBefore: number;
  /** Whether the terms of borrowing apply to a borrow. Otherwise it counts as a checkout. */
  readonly hasBorrowTerms: boolean;
}

/** The code with which the request would be denied if it could not wait; undefined if it would be granted. */
export function forecastDenial(
  ledger: Pick<Ledger, 'session' | 'forecast' | 'summary'>,
  message: SeatRequest,
  { address, credential, isPastQueue, askedBefore, hasBorrowTerms }: Supposition,
): DenialCode | undefined {
  const requester = message.opening ?? ledger.session(message.session);
  if (requester === undefined) return undefined;
  const item = itemOf(message);
  const { more, booking } = message.t === 'checkout' ? message : {};
  const ends = message.t === 'borrow' && hasBorrowTerms ? message.ends : undefined;
  const { project, product } = message.opening ?? {};
  const found = ledger.forecast({
    ...item,
    count: item.count + askedBefore,
    ...(item.countMin !== undefined && { countMin: item.countMin + askedBefore }),
    ...(more !== undefined && { more: more.map(itemOf) }),
    ...(booking !== undefined && { booking: sha256Hex(booking) }),
    ...(ends && { borrowedUntilMs: 'inMs' in ends ? ledger.summary().licenseTimeMs + ends.inMs : ends.atMs }),
    ...(project !== undefined && { project }),
    ...(product !== undefined && { product }),
    ...(credential !== undefined && { credential }),
    holder: namesIn(message),
    user: requester.user,
    host: requester.host,
    address,
    pastQueue: isPastQueue,
    isConsumption: message.t === 'consume',
  });
  return found.granted ? undefined : found.denial.code;
}
