import type { StatusReport } from '@lic/protocol';
import { dayMs } from '@lic/runtime/internal/durations';
import type { Findings } from './findings.ts';
import { type Knowledge, promised } from './knowledge.ts';

/** A report, and the time at which it was asked for. */
interface Look {
  readonly report: StatusReport;
  readonly beganMs: number;
}

/** Notices announce the end of a short license this early. */
const noticeMs = 3 * dayMs;

/** A product does not learn the id of its borrow, so the beginning identifies it. */
export const borrowIdOf = (sinceMs: number): string => `borrowed at ${new Date(sinceMs).toISOString()}`;

/** Checks a report, from which the console also computes its times (guarantees D2 Freed seats and D5 Present status). */
export function checkStatus(look: Look, knowledge: Knowledge, findings: Findings): void {
  const { report, beganMs } = look;
  if (report.stale && knowledge.unsteadyMs >= beganMs) {
    findings.excuse('serverDown');
    return;
  }
  for (const grant of report.grants) {
    const id = grant.state === 'borrowed' ? borrowIdOf(Date.parse(grant.since)) : grant.id;
    const seat = knowledge.seatWithId(id);
    if (seat === undefined || seat.untilMs > beganMs) continue;
    const promise = seat.state === 'recentQuit' ? 'freedAfterQuit' : 'presentStatus';
    findings.report(promise, `the seat ${id} of ${seat.owner} is still taken (${seat.state})`);
  }
  for (const fault of timeFaults(look, knowledge)) findings.report('presentStatus', fault);

  const faults = licenseFaults(report, knowledge);
  const orderMs = knowledge.place === 'hosted' ? promised.orderReachesStatusMs : 0;
  if (faults.length > 0 && beganMs <= knowledge.orderedAtMs + orderMs) findings.excuse('newOrder');
  else for (const fault of faults) findings.report('presentStatus', fault);
}

function timeFaults({ report, beganMs }: Look, knowledge: Knowledge): string[] {
  const faults: string[] = [];
  const shownMs = Date.parse(report.licenseTime ?? '');
  const isPresent = shownMs >= beganMs - promised.slackMs && shownMs <= knowledge.nowMs + promised.slackMs;
  if (!isPresent || report.stale) faults.push(`the status shows the time ${report.licenseTime}`);
  for (const { code, text } of report.noticeDetails ?? [])
    if (code === 'CLOCK_OFF' || code.startsWith('TIME_'))
      faults.push(`every clock is right, but a notice says: ${text}`);
  const inUse = report.pools[0]?.inUse ?? 0;
  const known = knowledge.seatsSince(beganMs).length;
  if (inUse > known) faults.push(`the status shows ${inUse} seats in use, but at most ${known} are`);
  return faults;
}

function licenseFaults({ pools: [pool], noticeDetails = [] }: StatusReport, knowledge: Knowledge): string[] {
  const { hasLapsed, seatsBought, paidUntilMs, nowMs } = knowledge;
  const faults: string[] = [];
  const saysEnded = noticeDetails.some(({ code }) => code === 'FEATURE_ENDED');
  if (saysEnded !== hasLapsed) faults.push(`the notices say that the license has ${saysEnded ? '' : 'not '}expired`);
  if (hasLapsed) return faults;

  if (pool?.count !== seatsBought) faults.push(`the status shows ${pool?.count} seats instead of ${seatsBought}`);
  const reserved = knowledge.departments.reduce((sum, department) => sum + department.reserved, 0);
  const surplus = noticeDetails.find(({ code }) => code === 'OVER_RESERVED');
  const hasSurplus = reserved > seatsBought;
  if (hasSurplus !== (surplus !== undefined))
    faults.push(`${reserved} of ${seatsBought} seats are reserved, but the notice is: ${surplus?.text}`);
  const expiresMs = Date.parse(pool?.expiresAt ?? '');
  if (!(Math.abs(expiresMs - paidUntilMs) <= promised.slackMs))
    faults.push(`the status shows the end ${pool?.expiresAt}`);
  const leftMs = paidUntilMs - nowMs;
  const ending = noticeDetails.find(({ code }) => code === 'FEATURE_ENDING');
  const isDue = leftMs <= noticeMs;
  const isUrgent = ending?.severity === 'critical';
  if ((isDue && ending === undefined) || isUrgent !== leftMs <= dayMs)
    faults.push(`${(leftMs / dayMs).toFixed(1)} days are left, but the notice is: ${ending?.text}`);
  return faults;
}
