import { plain, print, printError } from '@lic/common/src/output/print.ts';
import { spanText } from '@lic/common/src/output/readable.ts';
import type { Period } from '@lic/core';
import type { Usage } from '@lic/protocol/api';
import { plural } from '@lic/runtime/internal/text';
import type { SortColumn } from './feature-order.ts';
import { countText, hoursText, localTimes, mostText, type Section, showSection, warningText } from './report-texts.ts';
import { showFeatures } from './show-features.ts';
import { showIncidents } from './show-incidents.ts';
import { showPayers } from './show-payers.ts';
import { longHoldSections, usersSection } from './user-sections.ts';

/** The maximum rows of a table. A table by period has room for the days of a month. */
const rowsMax = 10;
const periodRowsMax = 31;

/** How a summary is shown. */
export interface SummaryLayout {
  readonly sort: SortColumn;
  /** The period of the table by period. */
  readonly per: Period;
  /** Whether each piece of advice is followed by its reasons. */
  readonly reasons?: boolean;
}

/** Prints a summary: all features with advice, who pays, and the periods, denials, waits and users. */
export function showSummary(usage: Usage, { sort, per, reasons }: SummaryLayout): void {
  const { from, to, zone, incidents = [], skipped, missing = 0 } = usage;
  showIncidents(incidents);
  if (from === null || to === null) {
    print('There are no usage records for that period.');
    return;
  }
  const timeText = localTimes(zone);
  print(`Usage from ${timeText(from)} to ${timeText(to)} ${plain(zone)}`);
  showFeatures(usage, sort, reasons);
  showPayers(usage);
  for (const section of [periodsOf(usage, per), ...peopleOf(usage, timeText)]) showSection(section);
  if (skipped + missing > 0)
    printError(
      `${plural(skipped + missing, 'record is', 'records are')} damaged or missing, so actual usage was higher than shown.`,
    );
}

function periodsOf({ features }: Usage, per: Period): Section {
  const isMetered = features.some(({ kind }) => kind === 'metered');
  const head = ['FEATURE', 'VERSION', per.toUpperCase(), 'PEAK>', 'LICENSED>', 'FULL H>', 'DENIED>', 'SEAT HOURS>'];
  return {
    title: `By ${per}`,
    head: isMetered ? [...head, 'UNITS>'] : head,
    rows: features
      .flatMap((use) =>
        (use.periods ?? [])
          .filter(({ peak, denied, units }) => peak + denied + units > 0)
          .toReversed()
          .map((one) => [use, one] as const),
      )
      .slice(0, periodRowsMax + 1)
      .map(([{ feature, version }, { period, peak, licensed, fullMs, denied, seatMs, units }]) => [
        plain(feature),
        plain(version),
        plain(period),
        String(peak),
        countText(licensed),
        warningText(fullMs, hoursText(fullMs)),
        warningText(denied),
        hoursText(seatMs),
        ...(isMetered ? [String(units || '-')] : []),
      ]),
    cut: { rowsMax: periodRowsMax, csv: 'periods' },
  };
}

function peopleOf(usage: Usage, timeText: (time: string) => string): Section[] {
  const { units, denials, waits } = usage;
  return [
    {
      title: 'Units',
      head: ['FEATURE', 'VERSION', 'USED>', 'WHO'],
      rows: units.map(({ feature, version, used, byUser = [] }) => [
        plain(feature),
        plain(version),
        String(used),
        mostText(byUser.map((one) => [one.user, one.used])),
      ]),
      cut: { rowsMax, csv: 'units' },
    },
    {
      title: 'Denied',
      head: ['FEATURE', 'CODE', 'TIMES>', 'WHO'],
      rows: denials.map(({ feature, code, times, byUser = [] }) => [
        plain(feature),
        plain(code),
        String(times),
        mostText(byUser.map((one) => [one.user, one.times])),
      ]),
      cut: { rowsMax, csv: 'denials' },
    },
    {
      title: 'Longest waits',
      head: ['FEATURE', 'SEATS>', 'USER', 'WAITED', 'SINCE', 'OUTCOME'],
      rows: waits.map(({ feature, count, user, waitedMs, since, outcome }) => [
        plain(feature),
        String(count),
        plain(user),
        spanText(waitedMs),
        timeText(since),
        plain(outcome).replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`),
      ]),
    },
    ...longHoldSections(usage, rowsMax),
    usersSection(usage, rowsMax),
  ];
}
