import type { Notice } from '@lic/protocol';
import { closedVerdictOn, type Health, healthyVerdictOn, type Verdict } from './verdict.ts';

const renew = 'Renew the license. The renewal is applied automatically within ten minutes.';

/** The notices that a hosted customer can act on, with advice that it can follow. The others are the vendor's business. */
const adviceByCode: Readonly<Record<string, string>> = {
  SEATS_LAPSED: renew,
  FEATURE_ENDING: renew,
  FEATURE_IN_GRACE: renew,
  FEATURE_ENDED: renew,
  FEATURE_GAP: 'Ask the vendor for seats to cover the gap.',
  WRONG_SECRETS: 'Update the secret on the machine that is sending it.',
};

/** Only hosted servers have these notices, so their own advice fits. */
const hostedCodes: ReadonlySet<string> = new Set([
  'KEYS_DIFFER_IN_CASE',
  'KEYS_EXPIRING',
  'KEYS_RESTORED',
  'LICENSE_EXCEEDED',
  'TOO_MANY_CLIENTS',
  'USAGE_LIMIT',
]);

const hasLapsed = (notices: readonly Notice[] = []): boolean => notices.some(({ code }) => code === 'SEATS_LAPSED');

/** A report as a hosted customer sees it. */
export function withHostedNotices<Report extends Health>(report: Report): Report {
  const noticeDetails = report.noticeDetails.flatMap(({ server: _, ...notice }): Notice[] => {
    // The notice of the lapse says the same.
    if (notice.code === 'FEATURE_ENDED' && hasLapsed(report.noticeDetails)) return [];
    const advice = hostedCodes.has(notice.code) ? notice.advice : adviceByCode[notice.code];
    return advice === undefined ? [] : [{ ...notice, advice }];
  });
  return { ...report, noticeDetails };
}

/** The health of hosted seats. */
export function hostedVerdictOn(health: Health, isCurrent: boolean): Verdict {
  const { quorum, open, noticeDetails } = health;
  if (!isCurrent)
    return {
      tone: 'critical',
      title: 'No connection',
      text: 'If this persists, check your internet connection, then contact the vendor.',
    };
  if (hasLapsed(noticeDetails))
    return { tone: 'critical', title: 'Expired', text: 'You can still read and export the usage reports.' };
  if (!quorum)
    return {
      tone: 'critical',
      title: 'Interrupted',
      text: 'New checkouts are not possible. Existing checkouts stay valid until their leases expire.',
    };
  if (!open) return closedVerdictOn(health);
  return healthyVerdictOn(noticeDetails, 'The vendor hosts these seats for you.');
}
