import { type Acknowledgement, sha256Hex } from '@lic/core';
import type { Notice, NoticeCode, StatusReport } from '@lic/protocol';
import { measuredDigits, withStoredText } from '../../cluster/replica/stored-wording.ts';

/** Makes reports for their notices. */
export interface NoticeSource {
  brief(): Promise<StatusReport>;
}

/** The first number in these notices is a measurement, which changes while the cause lasts. */
const measured: ReadonlySet<string> = new Set<NoticeCode>([
  'CLIENTS_RELAYED',
  'DISK_LOW',
  'FREQUENT_ELECTIONS',
  'LOG_LINES_DROPPED',
  'MANY_DENIALS',
  'TIME_BEHIND',
  'TIME_LEAP',
  'TIME_STEP_REFUSED',
  'USAGE_INCOMPLETE',
  'WRONG_SECRETS',
]);

/**
 * Identifies what an administrator acknowledges: the severity and the text. Of a measurement only the number of digits
 * counts.
 */
export function causeOf(notice: Notice): string {
  const { code, severity, text } = withStoredText(notice);
  return sha256Hex(`${severity} ${measured.has(code) ? measuredDigits(text) : text}`);
}

/** Marks the notices that were acknowledged as they are now. */
export function withAcknowledgements(notices: Notice[], acknowledgements: readonly Acknowledgement[]): Notice[] {
  return notices.map((notice) => {
    const found = acknowledgements.find(({ id }) => id === notice.id);
    if (found === undefined || found.cause !== causeOf(notice)) return notice;
    const { by, atMs, note } = found;
    return { ...notice, acknowledged: { at: new Date(atMs).toISOString(), by, ...(note !== '' && { note }) } };
  });
}

/** The notice with this id, or else all with this code. */
export function findNotice(report: StatusReport, idOrCode: string): readonly Notice[] {
  const all = report.noticeDetails;
  const exact = all.filter(({ id }) => id === idOrCode);
  return exact.length > 0 ? exact : all.filter(({ code }) => code === idOrCode.toUpperCase());
}
