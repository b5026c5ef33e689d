import { type Notice, notice, type StatusReport } from '@lic/protocol';
import { noticeLine, publicNotice } from '@lic/protocol/internal';
import { type PublicFields, personalName, personalText, publicPart } from './public-fields.ts';
import { mapPools } from './report-pools.ts';

/** Whom a grant, a queue entry or a denial is for. */
export const publicHolderFields = {
  user: personalName,
  host: personalName,
  project: personalText,
  via: personalText,
  label: personalText,
} as const;

/** A grant has no session, since that is what `lic remove` takes. */
export const publicGrantFields = {
  id: true,
  feature: true,
  version: true,
  ...publicHolderFields,
  since: true,
  state: true,
  until: true,
  share: true,
  takes: { feature: true, version: true },
  relayedBy: true,
} as const satisfies PublicFields<StatusReport['grants'][number]>;

/** Of a pool, only the names in its reservations are private. */
export const publicPoolFields = {
  feature: true,
  version: true,
  count: true,
  reservations: { by: true, name: personalName },
  metered: true,
  resetsAt: true,
  startsAt: true,
  expiresAt: true,
  graceUntil: true,
  timeline: { count: true, until: true },
  named: { until: true },
  earlyReturns: { until: true },
  packages: { name: true, count: true },
  suite: { name: true, version: true },
  tokens: { name: true, version: true },
} as const satisfies PublicFields<StatusReport['pools'][number]>;

const publicReportFields: PublicFields<StatusReport> = {
  asOf: true,
  control: { since: true, reason: true, from: true },
  controlChanges: { server: true, since: true, reason: true, from: true },
  oldestRelease: true,
  licenseHash: true,
  licenseTime: true,
  yieldsTo: true,
  stateHash: true,
  servers: {
    name: true,
    state: true,
    member: true,
    addresses: true,
    version: true,
    stateHash: true,
    plain: { servers: true },
    trouble: true,
    troubleCause: { code: true },
    lastContact: true,
  },
  nextSteps: { action: true, server: true, other: true, why: true, keeps: true, command: true, text: true },
  pools: publicPoolFields,
  poolTotals: { full: true, nextEnd: { at: true, feature: true } },
  grants: publicGrantFields,
};

/** The report for callers without a role, in steps. */
export function* publicReport(report: StatusReport, areNamesPublic: boolean): Generator<void, StatusReport> {
  const pools = yield* mapPools(report.pools, (some) =>
    publicPart<StatusReport['pools']>(some, publicPoolFields, areNamesPublic),
  );
  const rest = publicPart<StatusReport>({ ...report, pools: [] }, publicReportFields, areNamesPublic);
  return { ...rest, pools, ...publicNotices(report) };
}

function publicNotices({ notices, noticeDetails }: StatusReport): Pick<StatusReport, 'notices' | 'noticeDetails'> {
  const byLine = new Map(noticeDetails.map((one) => [noticeLine(one), one]));
  const lines = notices.map((line) => noticeLine(publicNotice(byLine.get(line) ?? notice('OTHER', line))));
  return {
    notices: [...new Set(lines)],
    noticeDetails: distinct(noticeDetails.map(publicNotice)),
  };
}

/** Masked notices of one code and server have the same id. One that is not acknowledged stands for all of them. */
function distinct(notices: readonly Notice[]): Notice[] {
  const byId = new Map<string, Notice>();
  for (const one of notices)
    if (byId.get(one.id)?.acknowledged !== undefined || !byId.has(one.id)) byId.set(one.id, one);
  return [...byId.values()];
}
