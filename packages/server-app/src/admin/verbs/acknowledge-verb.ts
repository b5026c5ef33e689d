import { acknowledgementsVersion } from '@lic/core/internal/ledger';
import { LicError } from '@lic/interfaces';
import type { Notice } from '@lic/protocol';
import { mayBeAcknowledged, noticeText } from '@lic/protocol/internal';
import { causeOf, findNotice } from '../../observe/status/acknowledgements.ts';
import type { Verb } from './verbs.ts';

export const acknowledge: Verb<'acknowledge'> = async ({ ledger, reports, commit }, request, by) => {
  const inForce = ledger.summary().ledgerVersion;
  if (inForce < acknowledgementsVersion)
    throw refusal(
      'LEDGER_VERSION',
      `Acknowledgements require ledger version ${acknowledgementsVersion}, but version ${inForce} is active. Update all servers first.`,
    );
  const notice = onlyOne(findNotice(await reports.brief(), request.notice), request.notice);
  const { id } = notice;
  const isDryRun = request.dryRun === true;
  if (request.undo === true) {
    if (isDryRun)
      return { message: 'This notice will again ask everyone for attention.', result: { id, acknowledged: false } };
    await commit({ kind: 'notice', id });
    return {
      message: `This notice is no longer acknowledged: ${noticeText(notice)}`,
      result: { id, acknowledged: false },
    };
  }
  if (!mayBeAcknowledged(notice))
    throw refusal(
      'NOTICE_CRITICAL',
      `A critical notice about the health of the license service can't be acknowledged. ${notice.advice}`,
    );
  if (isDryRun)
    return {
      message: 'This notice will stay listed, but will not ask anyone for attention unless it changes or gets worse.',
      result: { id, acknowledged: true },
    };
  await commit({ kind: 'notice', id, acknowledged: { cause: causeOf(notice), by, note: request.note ?? '' } });
  return {
    message: `This notice is acknowledged for everyone until it changes: ${noticeText(notice)}`,
    result: { id, acknowledged: true },
  };
};

function onlyOne(found: readonly Notice[], wanted: string): Notice {
  const [first, second] = found;
  if (first === undefined)
    throw refusal(
      'UNKNOWN_NOTICE',
      `There is no notice "${wanted}". \`lic status\` shows the current notices with their codes.`,
    );
  if (second === undefined) return first;
  const choices = found.map(({ id, text }) => `"${id}" (${text})`).join(', ');
  throw refusal('NOTICE_AMBIGUOUS', `${found.length} notices have this code. Specify one by its id: ${choices}.`);
}

const refusal = (reason: string, message: string) => new LicError('ADMIN_FAILED', message, { details: { reason } });
