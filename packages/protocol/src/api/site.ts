import type { SeatStep } from '@lic/core';
import { paidCount, stepCount } from '@lic/core/internal';
import * as z from 'zod';
import { noticeText, publicNotice } from '../notices.ts';
import type { StatusReport } from '../values.ts';
import { describeForming } from './forming.ts';
import { stepsOfPool } from './pool-timeline.ts';

/** The most full features that a summary names. */
export const fullFeaturesMax = 20;

/** How a triad of the site is reached and verified. */
const siteMemberSchema = z.object({
  vendor: z.string(),
  vendorKeys: z.array(z.string()),
  servers: z
    .array(z.object({ key: z.string().optional(), addresses: z.array(z.string()) }))
    .describe('by rank; empty if the configuration of the triad is unreadable'),
  isOwn: z.boolean().describe('the responding server belongs to this triad'),
});

const triadSummarySchema = z.object({
  health: z.enum(['healthy', 'degraded', 'opening', 'unlicensed', 'no-quorum', 'unreachable', 'unknown']),
  problem: z
    .object({ severity: z.enum(['critical', 'warning']), text: z.string() })
    .optional()
    .describe('the most severe notice that is not acknowledged, or why there is no report'),
  full: z.array(z.string()).describe(`the first ${fullFeaturesMax} features without a free seat`),
  fullCount: z.int(),
  nextEnd: z
    .object({ at: z.string(), feature: z.string(), count: z.int() })
    .optional()
    .describe('the next time that licensed seats expire: the first feature, and how many features lose seats then'),
  consoles: z.array(z.string()).describe('the console URLs of a reachable server'),
});

/** The result of the query `site`. */
export const siteSchema = z.object({ triads: z.array(siteMemberSchema.extend(triadSummarySchema.shape)) });

export type Site = z.infer<typeof siteSchema>;
export type SiteTriad = Site['triads'][number];
export type SiteMember = z.infer<typeof siteMemberSchema>;
export type TriadSummary = z.infer<typeof triadSummarySchema>;

type Pool = StatusReport['pools'][number];

type PoolTotals = NonNullable<StatusReport['poolTotals']>;

const poolsPerStep = 128;

/** Adds up pools, in steps between which other work can run. `timeMs`: license time. */
export function* totalsOfPools(pools: readonly Pool[], timeMs: number): Generator<void, PoolTotals> {
  const counts = { pools: 0, licensed: 0, queued: 0 };
  const full = new Set<string>();
  let ending = { atMs: Infinity, features: new Set<string>() };
  for (const pool of pools) {
    if (++counts.pools % poolsPerStep === 0) yield;
    counts.queued += pool.queued;
    const steps = stepsOfPool(pool, timeMs);
    const isLicensed = steps.slice(0, 1).some(stepCount);
    if (isLicensed) counts.licensed++;
    if (isLicensed && pool.free === 0) full.add(pool.feature);
    const atMs = nextDropMs(steps);
    if (atMs < ending.atMs) ending = { atMs, features: new Set() };
    if (atMs === ending.atMs && atMs !== Infinity) ending.features.add(pool.feature);
  }
  const totals = { ...counts, full: [...full].slice(0, fullFeaturesMax), fullCount: full.size };
  const [feature] = ending.features;
  if (feature === undefined) return totals;
  return { ...totals, nextEnd: { at: new Date(ending.atMs).toISOString(), feature, count: ending.features.size } };
}

/** What the view of the site shows of a triad's report, in steps. It contains no names of users. */
export function* summarizeTriad(report: StatusReport): Generator<void, TriadSummary> {
  const timeMs = Date.parse(report.licenseTime ?? report.asOf ?? '');
  const { pools, licensed, full, fullCount, nextEnd } =
    report.poolTotals ?? (yield* totalsOfPools(Number.isNaN(timeMs) ? [] : report.pools, timeMs));
  const answering = report.servers.find(({ state }) => state !== 'unreachable')?.addresses ?? [];
  return {
    health: healthOf(report, pools > 0 && licensed === 0),
    problem: problemOf(report),
    full,
    fullCount,
    nextEnd,
    consoles: answering.filter((address) => /^wss?:/.test(address)).map((address) => `http${address.slice(2)}/`),
  };
}

/** The summary of a triad that gave no report. */
export function summarizeFailure(health: 'unreachable' | 'unknown', text: string): TriadSummary {
  return { health, problem: { severity: 'critical', text }, full: [], fullCount: 0, consoles: [] };
}

function healthOf({ quorum, open, degraded }: StatusReport, isUnlicensed: boolean): TriadSummary['health'] {
  if (!quorum) return 'no-quorum';
  if (isUnlicensed) return 'unlicensed';
  if (!open) return 'opening';
  return degraded ? 'degraded' : 'healthy';
}

function problemOf(report: StatusReport): TriadSummary['problem'] {
  const forming = describeForming(report);
  if (forming !== undefined) return { severity: 'warning', text: `The triad has not formed yet. ${forming.text}` };
  const notice = report.noticeDetails.find(({ acknowledged }) => acknowledged === undefined);
  if (notice === undefined || notice.severity === 'info') return undefined;
  return { severity: notice.severity, text: noticeText(publicNotice(notice)) };
}

/** When seats of a pool next expire, or their grace period ends. `Infinity` if never. */
function nextDropMs(steps: readonly SeatStep[]): number {
  const drop = steps.find((step, at) => {
    const before = steps[at - 1] ?? step;
    return stepCount(step) < stepCount(before) || paidCount(step) < paidCount(before);
  });
  return drop?.fromMs ?? Infinity;
}
