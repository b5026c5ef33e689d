import { type CheckoutCommand, type CheckoutItem, type LedgerSummary, type SessionOpening, sha256Hex } from '@lic/core';
import {
  type BorrowCommand,
  type ConsumeCommand,
  recoverVersion,
  type SessionRequest,
  termsVersion,
} from '@lic/core/internal/ledger';
import type {
  BorrowMessage,
  CheckoutMessage,
  ConsumeMessage,
  ResumeMessage,
  SessionMessage,
} from '@lic/protocol/internal';
import type { Unstamped } from '../../cluster/replica/propose.ts';

/** A command that is still being built. Copying it for each optional field would take most of a checkout's time. */
type Writable<Part> = { -readonly [Key in keyof Part]: Part[Key] };

/** The context that the leader adds to a request for seats. */
export interface RequestContext {
  /** Whether the request may overtake the queues of its features, because no queued checkout can be served now. */
  readonly isPastQueue: boolean;
  /** Whether nothing may be granted now. `MemberContext.isHalted` gives the reasons. */
  readonly isHalted: boolean;
  /** Whether the active ledger version knows `user`, `project` and `label`. */
  readonly hasHolderFields?: boolean;
  /** The client's address. */
  readonly address?: string | undefined;
  /** The key of the client's connection. Only a hosted server has one. */
  readonly credential?: string | undefined;
}

/** Makes the command of a checkout. The log only gets hashes of the session's secret and of a booking's key. */
export function checkoutCommand(
  message: CheckoutMessage,
  { isPastQueue, isHalted, hasHolderFields, address, credential }: RequestContext,
  waitMs = message.waitMs ?? 0,
): Unstamped<CheckoutCommand> {
  const { session, seq, awaited, attempt, epoch, feature, count, opening, more, book, booking } = message;
  const command: Writable<Unstamped<CheckoutCommand>> = {
    kind: 'checkout',
    session,
    seq,
    awaited,
    attempt,
    epoch,
    feature,
    count,
  };
  addOptionalFields(command, message);
  addHolderFields(command, message, hasHolderFields);
  if (opening !== undefined) command.opening = openingOf(opening);
  if (more !== undefined) command.more = more.map(itemOf);
  if (address !== undefined) command.address = address;
  if (credential !== undefined) command.credential = credential;
  const key = book?.key ?? booking;
  if (key !== undefined) command.booking = sha256Hex(key);
  if (book !== undefined) command.book = true;
  if (book?.takeOver === true) command.takeOver = true;
  if (waitMs > 0) command.waitMs = waitMs;
  if (isPastQueue) command.pastQueue = true;
  if (isHalted) command.isHalted = true;
  return command;
}

/** Why a checkout has to wait for a later ledger version; undefined if it does not have to wait. */
export function notInForce(
  { ledgerVersion }: Pick<LedgerSummary, 'ledgerVersion'>,
  { more, isHalted }: { readonly more: readonly unknown[]; readonly isHalted: boolean },
): string | undefined {
  if (more.length > 0 && ledgerVersion < termsVersion)
    return `Checking out several features together requires ledger version ${termsVersion}, which becomes active once all servers are updated.`;
  return isHalted && ledgerVersion < recoverVersion
    ? 'Checkouts are suspended, because the replicated state differs between two servers.'
    : undefined;
}

/** Makes the command of a borrow, at `nowMs` of license time. */
export function borrowCommand(
  message: BorrowMessage,
  nowMs: number,
  { isPastQueue, isHalted, address, credential }: RequestContext,
): Unstamped<BorrowCommand> {
  const { opening, borrow, ends } = message;
  const { shareKey: _shareKey, countMin: _countMin, ...item } = itemOf(message);
  return {
    kind: 'borrow',
    ...requestOf(message),
    ...(opening === undefined ? {} : { opening: openingOf(opening) }),
    borrow,
    ...item,
    untilMs: Math.floor('inMs' in ends ? nowMs + ends.inMs : ends.atMs),
    ...(address === undefined ? {} : { address }),
    ...(credential === undefined ? {} : { credential }),
    ...(isPastQueue ? { pastQueue: true } : {}),
    ...(isHalted ? { isHalted: true } : {}),
  };
}

/** Makes the command of a consumption. */
export function consumeCommand(
  message: ConsumeMessage,
  { isHalted, hasHolderFields, address, credential }: Omit<RequestContext, 'isPastQueue'>,
): Unstamped<ConsumeCommand> {
  const { opening, consumption } = message;
  const { display: _display, shareKey: _shareKey, ...item } = itemOf(message);
  const command: Writable<Unstamped<ConsumeCommand>> = {
    kind: 'consume',
    ...requestOf(message),
    ...(opening === undefined ? {} : { opening: openingOf(opening) }),
    consumption,
    ...item,
    ...(address === undefined ? {} : { address }),
    ...(credential === undefined ? {} : { credential }),
    ...(isHalted ? { isHalted: true } : {}),
  };
  addHolderFields(command, message, hasHolderFields);
  return command;
}

/** Adds whom a request is for. Under an earlier ledger version only a label gets here, and is dropped. */
function addHolderFields(
  command: Writable<Pick<CheckoutCommand, 'user' | 'project' | 'label'>>,
  { user, project, label }: CheckoutMessage | ConsumeMessage,
  hasHolderFields = false,
): void {
  if (!hasHolderFields) return;
  if (user !== undefined) command.user = wellFormed(user);
  if (project !== undefined) command.project = wellFormed(project);
  if (label !== undefined) command.label = wellFormed(label);
}

/** The log takes no lone surrogate, which remains if a product cuts a text in the middle of a character. */
function wellFormed(text: string): string {
  return text.replaceAll(/\p{Cs}/gu, '\uFFFD');
}

function openingOf({ secret, user, host, project, product }: NonNullable<CheckoutMessage['opening']>): SessionOpening {
  return {
    secretHash: sha256Hex(secret),
    user,
    host,
    ...(project === undefined ? {} : { project }),
    ...(product === undefined ? {} : { product }),
  };
}

/** Makes the command of any other request of a session. */
export function sessionCommand(
  message: Exclude<SessionMessage, CheckoutMessage | BorrowMessage | ConsumeMessage>,
): Unstamped {
  const { session, seq, awaited, attempt, epoch } = message;
  switch (message.t) {
    case 'cancel':
      return { kind: 'cancel', session, seq, awaited, attempt, epoch, checkoutSeq: message.checkoutSeq };
    case 'checkin':
      return { kind: 'checkin', session, seq, awaited, attempt, epoch, grant: message.grant };
    case 'acknowledge':
      return { kind: 'acknowledge', session, seq, awaited, attempt, epoch, grants: message.grants };
    case 'goodbye':
      return { kind: 'goodbye', session, seq, awaited, attempt, epoch };
  }
}

/** Makes the command of a resume. */
export function resumeCommand(message: ResumeMessage): Unstamped {
  return {
    kind: 'resume',
    session: message.session,
    secretHash: sha256Hex(message.secret),
    epoch: message.epoch,
    request: message.request,
    attempt: message.attempt,
  };
}

type Item = NonNullable<CheckoutMessage['more']>[number];

export function itemOf(item: Item): CheckoutItem {
  const { feature, count } = item;
  return addOptionalFields({ feature, count }, item);
}

/** Adds the optional fields of a checkout. */
function addOptionalFields<Wanted extends Writable<CheckoutItem>>(
  wanted: Wanted,
  { version, releasedAt, display, shareKey, countMin }: Item,
): Wanted {
  if (version !== undefined) wanted.version = version;
  if (releasedAt !== undefined) wanted.releasedAt = releasedAt;
  if (display !== undefined) wanted.display = display;
  if (shareKey !== undefined) wanted.shareKey = shareKey;
  if (countMin !== undefined) wanted.countMin = countMin;
  return wanted;
}

function requestOf({ session, seq, awaited, attempt, epoch }: SessionMessage): Omit<SessionRequest, 'at'> {
  return { session, seq, awaited, attempt, epoch };
}
