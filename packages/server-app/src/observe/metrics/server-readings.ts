import type { LedgerSummary, PoolView } from '@lic/core';
import { paidCount, stepAt } from '@lic/core/internal';
import type { ConsensusStatus } from '@lic/interfaces';
import { inSlices } from '@lic/overload';
import type { Notice, StatusReport } from '@lic/protocol';
import { isUsable, LicenseTimelines } from '../../cluster/license/license-timelines.ts';
import type { ServerContext } from '../../cluster/replica/context.ts';

/** The state of one server, for metrics. It has no names of people. */
export interface ServerReadings {
  readonly name: string;
  readonly state: StatusReport['servers'][number]['state'];
  readonly isDrained: boolean;
  /** The answer of `/ready`. */
  readonly isReady?: boolean;
  /** On the leader, whether the triad would not survive the loss of some server; undefined on the other servers. */
  readonly isDegraded?: boolean | undefined;
  readonly consensus: ConsensusStatus | undefined;
  readonly summary: LedgerSummary;
  /** The agreed time, UTC ms. The time in the summary does not advance between commands. */
  readonly nowMs: number;
  readonly pools: readonly PoolView[];
  /** Whether a pool has begun, and has not expired. */
  isUsable(pool: PoolView): boolean;
  /** When the pool next has fewer seats than now, or when it has expired, UTC ms. Null if that is never. */
  expiryMs(pool: PoolView): number | null;
  readonly connections: number;
  readonly peers: readonly {
    readonly name: string;
    readonly isUp: boolean;
    readonly clockOffsetMs: number | undefined;
  }[];
  /** On the leader, the notices of the whole triad; empty on the other servers. */
  readonly notices: readonly Pick<Notice, 'code' | 'severity' | 'server'>[];
}

interface ReadServer
  extends Pick<ServerContext, 'runtime' | 'self' | 'ledger' | 'roster' | 'peers' | 'clock' | 'status'> {
  readonly member: { readonly readiness: { readonly isReady: boolean } } | undefined;
  readonly hub: { readonly size: number };
  readonly reports: { brief(): Promise<StatusReport> };
}

/** Reads a server's state for metrics. A standby asks no peer, so it answers immediately even if the leader is lost. */
export async function readServer({
  runtime,
  status,
  reports,
  ledger,
  roster,
  self,
  peers,
  clock,
  hub,
  member,
}: ReadServer): Promise<ServerReadings> {
  const report = status.isServing ? await reports.brief() : undefined;
  const notices = report === undefined ? [] : report.noticeDetails.filter((one) => !one.acknowledged);
  const pools = await inSlices(runtime, collect(ledger.walkPools()));
  const timelines = await inSlices(runtime, LicenseTimelines.read(ledger.license()));
  const summary = ledger.summary();
  const nowMs = Math.max(summary.licenseTimeMs, clock.stampMs());
  return {
    name: roster.nameOf(self),
    state: status.view().state,
    isDrained: summary.drained.includes(self),
    isReady: member?.readiness.isReady ?? false,
    isDegraded: report?.degraded,
    consensus: status.consensus?.status(),
    summary,
    nowMs,
    pools,
    isUsable: (pool) => isUsable(timelines.find(pool), nowMs),
    expiryMs(pool) {
      const timeline = timelines.find(pool);
      if (timeline === undefined || paidCount(stepAt(timeline, nowMs)) === 0) return pool.expiresAtMs;
      const expiryMs = timelines.nextExpiryMs(timeline, nowMs);
      return expiryMs === Infinity ? null : expiryMs;
    },
    connections: hub.size,
    peers: roster.servers
      .filter(({ id }) => id !== self)
      .map(({ id, name }) => ({
        name,
        isUp: peers.isUp(id),
        clockOffsetMs: clock.reports().find(({ peer }) => peer === id)?.offsetMs,
      })),
    notices: notices.map(({ code, severity, server }) => ({ code, severity, server })),
  };
}

const poolsPerStep = 100;

function* collect(pools: Iterable<PoolView>): Generator<void, readonly PoolView[]> {
  const all: PoolView[] = [];
  for (const pool of pools) if (all.push(pool) % poolsPerStep === 0) yield;
  return all;
}
