import { plain, printTable } from '@lic/common/src/output/print.ts';
import { momentText, spanText } from '@lic/common/src/output/readable.ts';
import type { HolderView } from '@lic/core';
import type { StatusReport } from '@lic/protocol';
import type { QueuePage } from '@lic/protocol/api';
import type { DenialPage } from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';

type Grant = StatusReport['grants'][number];
type Request = HolderView & Pick<Grant, 'feature' | 'count'>;
type Column<Row> = readonly [heading: string, cell: (row: Row) => string];

const requestColumns: readonly Column<Request>[] = [
  ['FEATURE', ({ feature }) => feature],
  ['SEATS', ({ count }) => String(count)],
  ['USER', ({ user }) => user],
  ['HOST', ({ host }) => host],
];

/** These columns come last, and only if a row has a value. */
const details = ['project', 'via', 'label'] as const;

export function printGrants(grants: readonly Grant[]): void {
  const nowMs = runtime.now();
  printRequests(grants, [
    ['GRANT', ({ id }) => id],
    ...requestColumns,
    ['HELD FOR', ({ since }) => spanText(nowMs - Date.parse(since))],
    ['STATE', grantStateText],
  ]);
}

export function printQueue(entries: QueuePage['rows']): void {
  printRequests(entries, [
    ['QUEUED', ({ id }) => id],
    ...requestColumns,
    ['POSITION', ({ position, isAtLimit }) => (isAtLimit === true ? 'at limit' : String(position))],
    ['TIMES OUT', ({ until }) => momentText(until)],
  ]);
}

export function printDenials(denials: DenialPage['rows']): void {
  printRequests(denials, [
    ['DENIED', ({ code }) => code],
    ...requestColumns,
    ['TIMES', ({ times }) => String(times)],
    ['LAST', ({ at }) => momentText(at)],
  ]);
}

function printRequests<Row extends Request>(rows: readonly Row[], fixed: readonly Column<NoInfer<Row>>[]): void {
  const used = details.filter((name) => rows.some((row) => row[name] !== undefined));
  const columns = [...fixed, ...used.map((name): Column<Row> => [name.toUpperCase(), (row) => row[name] ?? '-'])];
  printTable(
    columns.map(([heading]) => heading),
    rows.map((row) => columns.map(([, cell]) => plain(cell(row)))),
  );
}

function grantStateText(grant: Grant): string {
  const { state, until, inGrace, overdraft, share, takes, relayedBy, booked, fromBooking } = grant;
  const first = until === undefined ? state : stateUntilText(state, until);
  return [
    ...(booked === undefined || state !== 'active' ? [first] : []),
    ...(booked === undefined ? [] : [`booking of ${booked}`]),
    ...(fromBooking === true ? ['from a booking'] : []),
    ...(takes === undefined ? [] : [`takes ${takes.count} of ${takes.feature}`]),
    ...(share === undefined ? [] : ['shared']),
    ...(inGrace === true ? ['grace'] : []),
    ...(overdraft === true ? ['overdraft'] : []),
    ...(relayedBy === undefined ? [] : [`through ${relayedBy}`]),
  ].join(', ');
}

function stateUntilText(state: Grant['state'], until: string): string {
  if (state === 'borrowed') return `borrowed until ${momentText(until)}`;
  // Most holds are about a minute, so this time has seconds.
  return state === 'ending' ? `ending, free by ${until.slice(0, 19).replace('T', ' ')} UTC` : state;
}
