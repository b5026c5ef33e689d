import type { Administrator, Ledger } from '@lic/core';
import { parseUsageLine } from '@lic/core/internal';
import { type ActCommand, administratorsVersion, refusalError } from '@lic/core/internal/ledger';
import { isLicError } from '@lic/interfaces';
import type { AdminRequest } from '@lic/protocol';
import { maySend, roleFor } from '@lic/protocol/internal';
import { forbiddenVerb, refusedVerb } from '@lic/protocol/internal/api';
import type { Propose } from '../../cluster/replica/propose.ts';
import { actionDetails } from './action-details.ts';
import { type SubjectParts, subjectOf } from './action-subject.ts';

const helpdesk = { role: 'helpdesk' } as const;

/** Whether a request changes anything, so that the usage record has to say who sent it. */
export function isAction(request: AdminRequest): boolean {
  // A backup changes nothing, but takes all data away. It is recorded once.
  if (request.verb === 'backup') return request.next === undefined;
  return roleFor(request.verb) !== 'viewer' && !('dryRun' in request && request.dryRun === true);
}

/** Whether actions are recorded: the log has the ledger version that knows them. */
export function areActionsRecorded(ledger: Pick<Ledger, 'summary'>): boolean {
  return ledger.summary().ledgerVersion >= administratorsVersion;
}

/** After these errors the action may have taken effect, or no further entry can be committed. */
const undecided = ['UNKNOWN', 'NOT_IN_CONTROL', 'NO_QUORUM'];

/**
 * Records an administrative action, carries it out, and records its refusal if there is one. Throws `UNAUTHORIZED` if
 * the role has ended meanwhile. `by`: as `Administrators.check` gives it.
 */
export async function withRecord<Result>(
  parts: SubjectParts & { readonly propose: Propose },
  { request, by }: { readonly request: AdminRequest; readonly by: string },
  carryOut: () => Promise<Result>,
): Promise<Result> {
  const { ledger, propose } = parts;
  if (!isAction(request) || !areActionsRecorded(ledger)) return carryOut();
  // `helpdesk` includes no other role, so its actions are checked against that role itself.
  const ownRole = ledger.administratorBy(by)?.role === 'helpdesk' && maySend('helpdesk', request.verb) ? helpdesk : {};
  const action = actionOf(ledger, { request, by }, await subjectOf(parts, request));
  const { reply, lines } = await propose({ kind: 'act', ...action, ...ownRole });
  if (reply.kind === 'rejected') throw refusalError(reply);
  try {
    return await carryOut();
  } catch (error) {
    if (isLicError(error) && !undecided.includes(error.code)) {
      const { reason } = error.details;
      const n = parseUsageLine(lines.at(-1)?.line ?? '')?.n;
      const code = typeof reason === 'string' && /^[A-Z_]+$/.test(reason) ? reason : error.code;
      const details = actionDetails(ledger.summary().ledgerVersion, { n, code });
      // The sender needs the refusal itself, even if it can't be recorded.
      await propose({ kind: 'act', by, verb: refusedVerb, role: 'viewer', ...details, ...ownRole }).catch(() => {});
    }
    throw error;
  }
}

/** A request as the ledger records it. `subject`: see `subjectOf`. */
export function actionOf(
  ledger: Pick<Ledger, 'summary'>,
  { request, by }: { readonly request: AdminRequest; readonly by: string },
  subject?: string,
): Pick<ActCommand, 'by' | 'verb' | 'role' | 'about' | 'fields'> {
  const { verb } = request;
  return {
    by,
    verb,
    role: roleFor(verb),
    ...actionDetails(ledger.summary().ledgerVersion, recordedPartOf(request), subject),
  };
}

/** The record of a request that the sender's role does not allow. Over HTTP, the request's fields are never read. */
export function forbiddenActionOf(
  ledger: Pick<Ledger, 'summary'>,
  { key, role }: Administrator,
  verb: AdminRequest['verb'],
): Pick<ActCommand, 'by' | 'verb' | 'role' | 'about' | 'fields'> {
  const details = actionDetails(ledger.summary().ledgerVersion, { request: verb, role, needed: roleFor(verb) });
  return { by: key, verb: forbiddenVerb, role, ...details };
}

/** A request without the public keys of users, which say nothing to people. */
export function recordedPartOf(request: AdminRequest): object {
  if (request.verb !== 'userAdd') return request;
  const { users, ...terms } = request;
  return { names: users.map(({ name }) => name), ...terms };
}
