import type { StatusEvent } from '@lic/http-api/internal';
import type { Notice, NoticeSeverity } from '@lic/protocol';
import { isLicenseNotice } from '@lic/protocol/internal';
import { describeForming } from '@lic/protocol/internal/api';
import { countText } from '../../text/numbers.ts';

export interface Verdict {
  readonly tone: NoticeSeverity | 'good';
  readonly title: string;
  readonly text: string;
}

export type Health = Pick<StatusEvent, 'quorum' | 'degraded' | 'open' | 'openFeatures' | 'servers' | 'noticeDetails'>;

const isPressing = ({ severity, acknowledged }: Notice): boolean => severity !== 'info' && acknowledged === undefined;
const isCritical = ({ severity }: Notice): boolean => severity === 'critical';
const needText = ({ length }: readonly Notice[]) => `${countText(length, 'notice needs', 'notices need')} attention.`;

/** The health of the service. Notices about the license never hide it, and neither does an acknowledgement. */
export function verdictOn(health: Health, isCurrent: boolean): Verdict {
  const { quorum, degraded, open, noticeDetails } = health;
  if (!isCurrent)
    return {
      tone: 'critical',
      title: 'No connection',
      text: 'Check that the servers are running and that this machine can reach them.',
    };
  const forming = describeForming(health);
  if (forming !== undefined)
    return {
      tone: forming.notices.some(isPressing) ? 'warning' : 'info',
      title: 'Forming the triad',
      text: forming.text,
    };
  if (!quorum)
    return {
      tone: 'critical',
      title: 'No quorum',
      text: 'New checkouts are not possible. Existing checkouts stay valid until their leases expire.',
    };
  const pressing = noticeDetails.filter((one) => isPressing(one) && !isLicenseNotice(one));
  const text = needText(pressing);
  if (pressing.some(isCritical))
    return { tone: 'critical', title: degraded ? 'Degraded, action needed' : 'Action needed', text };
  if (!open) return closedVerdictOn(health);
  if (degraded)
    return { tone: 'warning', title: 'Degraded', text: 'Checkouts still work, but will stop if another server fails.' };
  if (pressing.length > 0)
    return { tone: 'warning', title: 'Needs attention', text: `All servers are in service. ${text}` };
  return healthyVerdictOn(noticeDetails, 'All servers are in service.');
}

/** The verdict on a service that works. It is a plain "Healthy" only if the license is in order too. */
export function healthyVerdictOn(notices: readonly Notice[], text: string): Verdict {
  const critical = acknowledgedCritical(notices);
  if (critical.length > 0) {
    const count = countText(critical.length, 'acknowledged critical notice');
    return { tone: 'good', title: 'Service is healthy', text: `${text} The license has ${count}, listed below.` };
  }
  return { tone: 'good', title: notices.some(isPressing) ? 'Service is healthy' : 'Healthy', text };
}

/** Only notices about the license can be both. An acknowledgement does not bring back the seats that they are about. */
export function acknowledgedCritical(notices: readonly Notice[]): readonly Notice[] {
  return notices.filter((one) => isCritical(one) && one.acknowledged !== undefined);
}

/** The verdict while features wait after forming or a recovery. */
export function closedVerdictOn({ openFeatures = 0 }: Pick<Health, 'openFeatures'>): Verdict {
  const when = 'once all previously granted seats have expired.';
  return openFeatures === 0
    ? { tone: 'warning', title: 'Not open yet', text: `New checkouts will be accepted ${when}` }
    : { tone: 'warning', title: 'Partly open', text: `Some features can be checked out. The others will open ${when}` };
}

/** The state of the license. Undefined if there is no notice about it. */
export function licenseVerdictOn({ noticeDetails }: Pick<Health, 'noticeDetails'>): Verdict | undefined {
  const notices = noticeDetails.filter(isLicenseNotice);
  if (notices.length === 0) return undefined;
  const pressing = notices.filter(isPressing);
  const text = needText(pressing);
  if (pressing.some(isCritical)) return { tone: 'critical', title: 'License needs action', text };
  if (pressing.length > 0) return { tone: 'warning', title: 'License needs attention', text };
  return { tone: 'info', title: 'License notices', text: 'These notices have been acknowledged or need no action.' };
}
