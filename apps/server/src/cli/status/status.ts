import { coverageTexts } from '@lic/common/src/output/coverage.ts';
import { countText, startText } from '@lic/common/src/output/feature-terms.ts';
import { plain, print, printError, printTable, style } from '@lic/common/src/output/print.ts';
import { momentText } from '@lic/common/src/output/readable.ts';
import { askStatus, bestAnswer, describeFailure, type StatusAnswer } from '@lic/common/src/remote/requests.ts';
import {
  type Access,
  hostedSeatsOf,
  resolveAccess,
  resolveServers,
  type ServerListOptions,
} from '@lic/common/src/remote/server-list.ts';
import { endText } from '@lic/core/internal';
import { type Notice, notice, type StatusReport } from '@lic/protocol';
import { controlReasonText, noticeText, queryLimits, stepLines } from '@lic/protocol/internal';
import {
  describeForming,
  describePool,
  describeReservations,
  describeRollback,
  reservationsDescribed,
} from '@lic/protocol/internal/api';
import { runtime } from '@lic/runtime';
import { plural, pluralForm } from '@lic/runtime/internal/text';
import { printGrants } from './request-tables.ts';
import type { SiteStatusOptions } from './site-status.ts';
import { userSetting } from './user-setting.ts';
import { wholeReport } from './whole-report.ts';

/** A healthy standby may lag behind by this many log entries. */
const caughtUpEntriesMax = 1_000;

/**
 * `lic status`: prints the report. Exits with 1 if there is no quorum, if seats may be granted twice, or if no feature
 * is within its licensed period.
 */
export async function status(
  options: SiteStatusOptions & { readonly all?: boolean; readonly lmstat?: boolean; readonly find?: string },
): Promise<number> {
  if (options.all === true) return (await import('./site-status.ts')).siteStatus(options);
  if (options.lmstat === true) return (await import('./lmstat.ts')).showLmstat(options, { usage: 'all' });
  if (options.find !== undefined) return (await import('./find-requests.ts')).findRequests(options.find, options);
  const access = await resolveAccess(options);
  const answers = await askServers(options, access);
  const reservations = options.json === true ? queryLimits.reservationsMax : reservationsDescribed;
  const best = bestAnswer(answers);
  const report = best === undefined ? nothingReached(answers) : await wholeReport(best, access, reservations);
  if (options.json === true) print(JSON.stringify(report));
  else showStatus(report, best === undefined || (await hostedSeatsOf(options)) ? undefined : userSetting(best));
  return report.quorum && lapseText(report) === undefined && doubleGrantOf(report) === undefined ? 0 : 1;
}

async function askServers(options: ServerListOptions, access: Access): Promise<readonly StatusAnswer[]> {
  const answers = await askStatus(await resolveServers(options), access);
  const reports = answers.filter((answer) => 'report' in answer);
  if (reports.some(({ server }) => server.token !== undefined) && !reports.some(({ isFull }) => isFull))
    printError('secret not accepted; showing public information only');
  return answers;
}

/** The report if no server answered. */
function nothingReached(answers: readonly StatusAnswer[]): StatusReport {
  const notices = answers.flatMap((answer) =>
    'error' in answer ? [`${answer.server.address}: ${describeFailure(answer.error)}`] : [],
  );
  return {
    quorum: false,
    stale: true,
    asOf: new Date(runtime.now()).toISOString(),
    degraded: true,
    inControl: null,
    term: 0,
    licenseHash: null,
    licenseTime: null,
    open: false,
    stateHash: null,
    hashIndex: null,
    servers: answers.map(({ server }, index) => ({
      rank: server.rank ?? index + 1,
      name: server.name === '' ? server.address : server.name,
      state: 'unreachable',
      addresses: [server.address],
    })),
    pools: [],
    grants: [],
    grantsCut: false,
    sessions: 0,
    notices,
    noticeDetails: notices.map((text) => notice('OTHER', text, { about: text })),
  };
}

/** Prints a report for people. */
export function showStatus(report: StatusReport, setting?: string): void {
  print(headline(report));
  const { control } = report;
  if (control !== undefined)
    print(style('dim', plain(`Since ${momentText(control.since)}, because ${controlReasonText(control)}.`)));
  for (const text of failoverTexts(report)) print(style('dim', plain(text)));
  showNotices(report);
  print('');
  printTable(
    ['RANK', 'SERVER', 'STATE', 'APPLIED', 'PID', 'CLOCK', 'ADDRESS', 'VERSION'],
    report.servers.map((server) => [
      String(server.rank),
      plain(server.name),
      stateText(server, report),
      server.lastApplied === undefined ? '-' : String(server.lastApplied),
      server.pid === undefined ? '-' : String(server.pid),
      clockText(server),
      server.addresses[0] ?? '-',
      plain(server.version ?? '-'),
    ]),
  );
  const rollback = describeRollback(report);
  if (rollback !== undefined) print(plain(rollback));
  for (const text of connectionTexts(report.servers)) print(style('dim', text));
  if (setting !== undefined) print(`${style('dim', 'Setting for users:')} ${plain(setting)}`);
  if (report.pools.length > 0) {
    print('');
    const kept = keptColumns.filter((column) => report.pools.some((pool) => pool[column] !== undefined));
    printTable(
      ['FEATURE', 'VERSION', 'SEATS', 'IN USE', ...kept.map((name) => name.toUpperCase()), 'FREE', 'WAITING', 'UNTIL'],
      report.pools.map((pool) => poolRow(pool, report, kept)),
    );
    if (report.poolsCut === true) print(style('dim', cutText(report.pools.length, report.poolTotals?.pools)));
  }
  for (const pool of report.pools)
    for (const text of [
      ...reservedTexts(pool),
      ...namedTexts(pool),
      ...returnTexts(pool),
      ...coverageTexts({ ...pool, name: pool.feature }),
    ])
      print(style('dim', text));
  if (report.grants.length === 0) return;
  print('');
  printGrants(report.grants);
  if (report.grantsCut) print(style('dim', cutText(report.grants.length, report.grantCount)));
}

/** A list is cut only if its remaining pages could not be fetched. */
function cutText(shown: number, total: number | undefined): string {
  return `… only the first ${shown}${total === undefined ? '' : ` of ${total}`} are shown`;
}

/** Earlier failovers are listed for this long, ms. */
const failoverShownMs = 7 * 86_400_000;
const failoversShownMax = 3;

/** The unplanned changes of control before the present one. */
function failoverTexts({ controlChanges = [], control }: StatusReport): readonly string[] {
  return controlChanges
    .filter(({ reason, since }) => reason === 'failover' && since !== control?.since)
    .filter(({ since }) => runtime.now() - Date.parse(since) < failoverShownMs)
    .slice(0, failoversShownMax)
    .map((one) => `Failover on ${momentText(one.since)}: ${one.server} took over, because ${controlReasonText(one)}.`);
}

const marks = { critical: ['red', '!'], warning: ['yellow', '!'], info: ['dim', 'i'] } as const;

function showNotices(report: StatusReport): void {
  const all = describeForming(report)?.notices ?? report.noticeDetails;
  for (const shown of [...all.filter((one) => !one.acknowledged), ...all.filter((one) => one.acknowledged)]) {
    const { code, severity, acknowledged } = shown;
    const advice = shown.seeNextSteps === true ? 'See the next steps below.' : shown.advice;
    const [colour, mark] = marks[acknowledged === undefined ? severity : 'info'];
    print(`${style(colour, mark)} ${plain(noticeText(shown))}`);
    if (code !== 'OTHER')
      print(style('dim', plain(`  ${acknowledged ? acknowledgedText(acknowledged) : advice} (${code})`)));
  }
  if (!all.some(({ seeNextSteps }) => seeNextSteps === true)) return;
  print('');
  for (const line of stepLines(report.nextSteps ?? [])) print(plain(line));
}

function acknowledgedText({ at, by, note }: NonNullable<Notice['acknowledged']>): string {
  return `Acknowledged${by === undefined ? '' : ` by ${by}`} on ${momentText(at)}${note === undefined ? '.' : `: ${note}`}`;
}

function isNoneReached({ servers }: StatusReport): boolean {
  return servers.every(({ state }) => state === 'unreachable');
}

/** Columns that are shown only if some pool has such seats. */
const keptColumns = ['booked', 'reserved'] as const;
type KeptColumns = readonly (typeof keptColumns)[number][];

/** `FREE` is what anybody can get, so unlike the report's `free` it leaves out reserved and named seats. */
function poolRow(pool: StatusReport['pools'][number], report: StatusReport, kept: KeptColumns): readonly string[] {
  const { feature, version, count, named, overdrawn, inUse, free, reserved = 0, queued, atLimit, resetsAt } = pool;
  const until = resetsAt === undefined ? '' : ` until ${momentText(resetsAt)}`;
  const unassigned = named === undefined || count === 'uncounted' ? Number.POSITIVE_INFINITY : count - named.seats;
  const left = free === null ? '-' : `${Math.max(0, Math.min(free - reserved, unassigned))}${until}`;
  return [
    feature,
    version,
    countText(pool),
    overdrawn === undefined ? String(inUse) : `${inUse} (overdraft)`,
    ...kept.map((column) => String(pool[column] ?? 0)),
    hasExpired(pool, report) ? '0' : left,
    atLimit === undefined ? String(queued) : `${queued} (+${atLimit} at limit)`,
    untilText(pool, report),
  ];
}

/** The pool's last day, or its timeline if there is more to say. */
function untilText(pool: StatusReport['pools'][number], report: StatusReport): string {
  const { count, timeline, startsAt, expiresAt, inGrace } = pool;
  if (count === 0) return 'no longer licensed';
  if (timeline !== undefined && report.licenseTime !== null) return describePool(pool, Date.parse(report.licenseTime));
  const end = expiresAt === undefined ? 'permanent' : endText(Date.parse(expiresAt));
  if (hasExpired(pool, report)) return `${end} (expired)`;
  if (inGrace === true) return `${end} (grace)`;
  return startsAt === undefined ? end : `${end} (from ${startText(Date.parse(startsAt))})`;
}

/**
 * Describes the plain connections while the servers are being switched to TLS, and the web pages that clients connect
 * from.
 */
function connectionTexts(servers: StatusReport['servers']): readonly string[] {
  return servers.flatMap(({ name, plain: open, origins = [] }) => {
    const peers = open === undefined ? [] : plaintextPeers(open);
    const pages = origins.map(({ origin, connections }) => `${plain(origin)} (${connections})`);
    return [
      ...(peers.length === 0 ? [] : [`${plain(name)}: connected without TLS: ${peers.join(' and ')}`]),
      ...(pages.length === 0 ? [] : [`${plain(name)}: web pages: ${pages.join(', ')}`]),
    ];
  });
}

function plaintextPeers({ clients, servers }: NonNullable<StatusReport['servers'][number]['plain']>): string[] {
  return [
    ...(clients === 0 ? [] : [plural(clients, 'client')]),
    ...(servers.length === 0 ? [] : [`${pluralForm(servers.length, 'server')} ${plain(servers.join(', '))}`]),
  ];
}

function reservedTexts(pool: StatusReport['pools'][number]): readonly string[] {
  const text = describeReservations(pool);
  return text === undefined ? [] : [plain(`${pool.feature} ${pool.version}: ${text}`)];
}

/** The seats that have named users, and how many of these may change. */
function namedTexts({ feature, version, named }: StatusReport['pools'][number]): readonly string[] {
  if (named === undefined) return [];
  const changes = `${named.changesLeft} can be reassigned before ${momentText(named.until)}`;
  return [`${feature} ${version}: ${plural(named.seats, 'seat')} assigned, ${changes}`];
}

/** How many borrowed seats may be returned early, where the license limits that. */
function returnTexts({ feature, version, earlyReturns }: StatusReport['pools'][number]): readonly string[] {
  if (earlyReturns === undefined) return [];
  const { left, until } = earlyReturns;
  const seats = plural(left, 'borrowed seat');
  const text =
    until === undefined
      ? "borrowed seats can't be returned early"
      : `${seats} can be returned early before ${momentText(until)}`;
  return [`${feature} ${version}: ${text}`];
}

/** The headline for each notice that means that seats may be granted twice. */
const doubleGrantTexts = [
  ['OTHER_INSTANCE', 'More than one instance'],
  ['TWO_HISTORIES', 'Two histories'],
  ['NOT_FOLLOWING', 'Two histories'],
  ['ROLLED_BACK', 'Rolled back'],
  ['SERVER_REPLACED', 'Replaced by the vendor'],
] as const;

function doubleGrantOf({ noticeDetails }: StatusReport): (typeof doubleGrantTexts)[number] | undefined {
  return doubleGrantTexts.find(([code]) => noticeDetails.some((one) => one.code === code));
}

function headline(report: StatusReport): string {
  const { quorum, inControl, servers, term, asOf } = report;
  const who = servers.find(({ rank }) => rank === inControl);
  if (isNoneReached(report)) return `${style('red', 'No server could be reached')}: seats and grants are unknown.`;
  const forming = describeForming(report);
  if (forming !== undefined) return `${style('cyan', 'Forming')}: ${plain(forming.text)}`;
  if (!quorum) {
    const known = asOf === undefined ? '' : ` Showing data from ${momentText(asOf)}.`;
    return `${style('red', 'No quorum')}: new checkouts are not granted, but seats in use are kept.${known}`;
  }
  const lapse = lapseText(report);
  if (lapse !== undefined)
    return `${style('red', lapse)}: new checkouts are not granted. ${who?.name ?? 'A server'} is in control, term ${term}.`;
  const danger = doubleGrantOf(report);
  if (danger !== undefined) {
    const [code, title] = danger;
    const which = code === 'OTHER_INSTANCE' ? ' of this one' : '';
    return `${style('red', title)}: ${who?.name ?? 'a server'} is in control${which}, term ${term}.`;
  }
  const name = who === undefined ? 'a server that is being replaced' : `${who.name} (rank ${who.rank})`;
  return `${healthText(report)}: ${name} is in control, term ${term}.${closedText(report)}`;
}

function closedText({ open, openFeatures = 0 }: StatusReport): string {
  if (open) return '';
  return openFeatures === 0
    ? ' Checkouts are not open yet.'
    : ' Checkouts are open for some features, but not yet for all.';
}

function healthText(report: StatusReport): string {
  const { degraded, servers, noticeDetails } = report;
  if (degraded) return style('yellow', 'Degraded');
  if (noticeDetails.some(({ code }) => code === 'FREQUENT_ELECTIONS')) return style('yellow', 'Unstable');
  if (servers.some((server) => isCatchingUp(server, report))) return style('yellow', 'Catching up');
  return style('green', 'In sync');
}

/** Whether the pool's licensed period and its grace period are both over. */
function hasExpired({ expiresAt, inGrace }: StatusReport['pools'][number], { licenseTime }: StatusReport): boolean {
  return expiresAt !== undefined && licenseTime !== null && expiresAt <= licenseTime && inGrace !== true;
}

/** Why the license grants nothing at all, or undefined. A pool with a count of 0 has been removed from the license. */
function lapseText(report: StatusReport): string | undefined {
  if ((report.poolTotals?.licensed ?? 0) > 0) return undefined;
  const left = report.pools.filter((pool) => pool.count !== 0 && !hasExpired(pool, report));
  if (report.pools.length === 0 || left.some(({ startsAt }) => startsAt === undefined)) return undefined;
  return left.length === 0 ? 'All features have expired' : 'The licensed period has not started';
}

/**
 * Whether a standby lags too far behind to take over immediately, because it is replaying its log or fetching missed
 * entries.
 */
function isCatchingUp({ state, lastApplied }: StatusReport['servers'][number], { servers }: StatusReport): boolean {
  const newest = Math.max(...servers.map((server) => server.lastApplied ?? 0));
  return state === 'standby' && newest - (lastApplied ?? 0) > caughtUpEntriesMax;
}

function stateText(server: StatusReport['servers'][number], report: StatusReport): string {
  const { state, drained, member } = server;
  const notes = [
    ...(drained === true ? ['drained'] : []),
    ...(member === 'none' ? ['not a member yet'] : []),
    ...(isCatchingUp(server, report) ? ['catching up'] : []),
  ];
  const text = [state, ...notes].join(', ');
  if (state === 'in-control') return style('green', text);
  return state === 'standby' ? text : style('yellow', text);
}

function clockText({ clockAlarm, clockOffsetMs }: StatusReport['servers'][number]): string {
  if (clockAlarm === true) return style('red', 'ALARM');
  if (clockOffsetMs === undefined) return '-';
  return `${clockOffsetMs >= 0 ? '+' : ''}${clockOffsetMs} ms`;
}
