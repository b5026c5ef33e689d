import { type ActCommand, administratorsVersion, type Ledger, ledgerLimits, parseUsageLine } from '@lic/core';
import { isLicError, LicError } from '@lic/interfaces';
import { type AdminRequest, maySend, roleFor } from '@lic/protocol';
import { refusedVerb } from '@lic/protocol/api';
import type { Propose } from '../../cluster/replica/propose.ts';
import { type SubjectParts, subjectOf } from './action-subject.ts';

/** Fields that have records of their own, or say nothing to people. */
const leftOut = ['verb', 'license', 'text', 'key', 'forMs', 'ledgerVersionMax', 'changeId', 'ifRevision'];
const subjectCharsMax = 120;
const helpdesk = { role: 'helpdesk' } as const;

/** Whether a request changes anything, so that the usage record has to say who sent it. */
function isAction(request: AdminRequest): boolean {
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
  const action = actionOf(request, by, await subjectOf(parts, request));
  const { reply, lines } = await propose({ kind: 'act', ...action, ...ownRole });
  if (reply.kind === 'rejected') throw new LicError(reply.code, reply.message);
  try {
    return await carryOut();
  } catch (error) {
    if (isLicError(error) && !undecided.includes(error.code)) {
      const { reason } = error.details;
      const n = parseUsageLine(lines.at(-1)?.line ?? '')?.n;
      const about = `n: ${n}, code: ${typeof reason === 'string' && /^[A-Z_]+$/.test(reason) ? reason : error.code}`;
      // The sender needs the refusal itself, even if it can't be recorded.
      await propose({ kind: 'act', by, verb: refusedVerb, role: 'viewer', about, ...ownRole }).catch(() => {});
    }
    throw error;
  }
}

/** A request as the ledger records it. `subject`: see `subjectOf`. */
export function actionOf(
  request: AdminRequest,
  by: string,
  subject?: string,
): Pick<ActCommand, 'by' | 'verb' | 'role' | 'about'> {
  const { verb } = request;
  return { by, verb, role: roleFor(verb), about: aboutOf(request, subject) };
}

/** `actionText` reads this format. The request's fields are in the order of its schema. */
function aboutOf(request: AdminRequest, subject: string | undefined): string {
  const shown: [string, unknown][] = Object.entries(request).filter(([name]) => !leftOut.includes(name));
  if (subject !== undefined) shown.unshift(['what', JSON.stringify(shortened(subject))]);
  const text = shown.map(([name, value]) => `${name}: ${typeof value === 'string' ? value : JSON.stringify(value)}`);
  // A cut may leave half of a surrogate pair, which the log does not take.
  return text
    .join(', ')
    .slice(0, ledgerLimits.noteCharsMax)
    .replaceAll(/\p{Cs}/gu, '');
}

/** Leaves room for the request's own fields. */
function shortened(subject: string): string {
  const characters = [...subject];
  return characters.length <= subjectCharsMax ? subject : `${characters.slice(0, subjectCharsMax).join('')}…`;
}
