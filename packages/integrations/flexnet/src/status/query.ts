import type { StatusReport } from '@lic/protocol';
import type { QueuePage } from '@lic/protocol/api';
import { groupBy } from '../conversion/group-by.ts';

/** The seats of one version of a feature. */
export type Pool = StatusReport['pools'][number];

/** The data of `lmstat -a`. The report has all grants. */
export interface LmstatFacts {
  readonly report: Pick<StatusReport, 'quorum' | 'servers' | 'pools' | 'grants' | 'licenseTime'>;
  readonly vendor: string;
  readonly queue: readonly QueuePage['rows'][number][];
}

/** What `lmstat` is asked to show besides the servers. */
export interface LmstatQuery {
  /** Totals and holders: of `all` features, or of the `active` ones, which have seats in use. */
  readonly usage?: 'all' | 'active' | undefined;
  /** The table of seats and expiry dates, as `lmstat -i` prints it. */
  readonly inventory?: boolean | undefined;
  /** Only this feature. As in FlexNet, case is ignored. */
  readonly feature?: string | undefined;
  /** Only the features of this vendor. */
  readonly vendor?: string | undefined;
}

/** The vendor's name as that of a vendor daemon, which scrapers expect to be one word. */
export const daemonName = (vendor: string): string => vendor.replaceAll(/\W/g, '_');

/** The facts about the vendor and the feature of a query. Undefined if these servers don't license them. */
export function selectFacts(facts: LmstatFacts, { feature, vendor }: LmstatQuery): LmstatFacts | undefined {
  if (vendor !== undefined && !isSame(daemonName(vendor), daemonName(facts.vendor))) return undefined;
  if (feature === undefined) return facts;
  const { report } = facts;
  const names = report.pools.flatMap(servedBy);
  const name = names.includes(feature) ? feature : names.find((one) => isSame(one, feature));
  if (name === undefined) return undefined;
  const own = report.pools.filter((pool) => pool.feature === name);
  if (own.length > 0) return { ...facts, report: { ...report, pools: own } };
  const grants = report.grants.filter((grant) => grant.feature === name);
  return servedFeature(name, facts, grants);
}

/** The facts about each feature that has no seats of its own, but is served by suites or tokens. */
export function servedFeatures(facts: LmstatFacts): readonly LmstatFacts[] {
  const { pools, grants } = facts.report;
  const own = new Set(pools.map(({ feature }) => feature));
  const grantsOf = new Map(groupBy(grants, ({ feature }) => feature));
  const serving = pools.flatMap((pool) => [...new Set(servedBy(pool))].map((name) => ({ name, pool })));
  return [...groupBy(serving, ({ name }) => name)]
    .filter(([name]) => !own.has(name))
    .map(([name, some]) => {
      const report = { ...facts.report, pools: some.map(({ pool }) => pool) };
      return servedFeature(name, { ...facts, report }, grantsOf.get(name) ?? []);
    });
}

function servedFeature(name: string, facts: LmstatFacts, grants: Readonly<StatusReport['grants']>): LmstatFacts {
  const pools = facts.report.pools.flatMap((pool) => inSeatsOf(name, pool) ?? []);
  return { ...facts, report: { ...facts.report, pools, grants: grants.map(({ takes: _, ...grant }) => grant) } };
}

/** The features whose checkouts may take seats of a pool. */
export function servedBy({ feature, suite, tokens }: Pool): readonly string[] {
  return [feature, ...(suite ?? tokens ?? []).map(({ name }) => name)];
}

/**
 * A suite or token pool, counted in seats of a feature that it serves. A scheduler subtracts the seats in use from the
 * issued ones, so all seats that this feature can't get count as in use.
 */
function inSeatsOf(name: string, pool: Pool): Pool | undefined {
  const { suite, tokens, reservations: _, reserved = 0, timeline, ...rest } = pool;
  const served = (tokens ?? suite?.map((one) => ({ ...one, tokens: 1 })))?.find((one) => one.name === name);
  if (served === undefined) return undefined;
  const seats = (count: number) => Math.floor(count / served.tokens);
  const scaled = (count: Pool['count']) => (count === 'uncounted' ? count : seats(count));
  const taken = pool.inUse + reserved;
  return {
    ...rest,
    feature: name,
    version: served.version,
    count: scaled(pool.count),
    inUse: pool.count === 'uncounted' ? seats(taken) : seats(pool.count) - seats(pool.count - taken),
    timeline: timeline?.map(({ count, withoutGrace, until }) => ({ count: scaled(withoutGrace ?? count), until })),
  };
}

const isSame = (a: string, b: string): boolean => a.toLowerCase() === b.toLowerCase();
