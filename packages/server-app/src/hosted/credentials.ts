// What a hosted server does with the key of a connection (guarantee Q4 Personal keys). The ledger decides what it gets.

import type { Denial, DenialCodeEntry, Ledger, PersonalKeyView } from '@lic/core';
import { denialCodes, licenseKeyCredential, personalKeysVersion } from '@lic/core/internal/ledger';
import type { Runtime } from '@lic/interfaces';
import type { SessionMessage } from '@lic/protocol/internal';
import type { Request } from '../edge/clients/admission.ts';
import type { ClientLink } from '../edge/clients/client-link.ts';
import { isOverHttp } from '../edge/clients/over-http.ts';
import { isSeatRequest } from '../sessions/requests/seat-request.ts';

type Keyed = Pick<ClientLink, 'personalKey'>;

/** The `credential` that a hosted server adds to the requests of this connection. */
export function credentialOf(ledger: Pick<Ledger, 'summary'>, { personalKey }: Keyed): string | undefined {
  // A process of an earlier release may still have to read this log.
  if (ledger.summary().ledgerVersion < personalKeysVersion) return undefined;
  return personalKey ?? licenseKeyCredential;
}

/** Replaces the user that a request claims by the name of its personal key, before anything else reads the request. */
export function withUserOfKey(
  ledger: Pick<Ledger, 'personalKeyBy'>,
  { personalKey }: Keyed,
  message: Request,
): Request {
  if (personalKey === undefined || !('opening' in message) || message.opening === undefined) return message;
  const user = ledger.personalKeyBy?.(personalKey)?.name;
  return user === undefined ? message : { ...message, opening: { ...message.opening, user } };
}

/** Whether a personal key gets anything new at this license time. An unknown key does not. */
export function isKeyValid(key: PersonalKeyView | undefined, nowMs: number): boolean {
  return key?.standing === 'valid' && (key.untilMs === undefined || nowMs < key.untilMs);
}

/**
 * Whether the client has to repeat this request on a new connection before its key is denied. A client with a session
 * stays connected, and reconnects immediately after a denial, so its user may have entered another key since the hello.
 */
export function mayHaveNewerKey(
  ledger: Pick<Ledger, 'personalKeyBy' | 'requiresPersonalKeys'>,
  { link, message, nowMs }: { readonly link: ClientLink; readonly message: SessionMessage; readonly nowMs: number },
): boolean {
  const isFirstAttempt = isSeatRequest(message) && message.attempt === 1;
  if (!isFirstAttempt || link.hasSession !== true || isOverHttp(link)) return false;
  if (link.personalKey === undefined) return ledger.requiresPersonalKeys?.() === true;
  return !isKeyValid(ledger.personalKeyBy?.(link.personalKey), nowMs);
}

/**
 * Closes a connection whose key was denied, because a client shows a newly entered key only on a new connection. Its
 * session stays, and the client resumes it.
 */
export function closeAfterKeyDenial(runtime: Pick<Runtime, 'setTimer'>, link: ClientLink, { code }: Denial): void {
  const { field }: DenialCodeEntry = denialCodes[code];
  // The same command may deny further queued checkouts of this client, and end its grants.
  if (field === 'personalKey') runtime.setTimer(0, () => link.close());
}
