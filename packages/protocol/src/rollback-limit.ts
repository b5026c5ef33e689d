import type { StatusReport } from './values.ts';

/**
 * The report, with an `oldestRelease` that is not before `oldestSupported`. A leader that is not upgraded yet names
 * releases that the upgraded servers would refuse as peers.
 */
export function withRollbackLimit<Report extends Pick<StatusReport, 'oldestRelease'>>(
  report: Report,
  oldestSupported: string,
): Report {
  const isTooOld = (report.oldestRelease?.localeCompare(oldestSupported, 'en', { numeric: true }) ?? 0) < 0;
  return isTooOld ? { ...report, oldestRelease: oldestSupported } : report;
}
