import type { Period } from '@lic/core';
import type { Usage } from '@lic/protocol/api';
import { figuresOf } from '../figures/usage-figures.ts';
import { Zone } from '../figures/zone.ts';
import type { UnchainedRecord } from '../records/mask.ts';
import { entryOf, poolKey } from '../records/seat-records.ts';
import type { RecordSelection } from '../records/selection.ts';
import { HeldBack } from '../time/held-back.ts';
import type { Incidents } from '../tracking/incidents.ts';
import { Names } from '../tracking/names.ts';
import { Totals, type Wait } from '../tracking/totals.ts';
import { Tracker } from '../tracking/tracker.ts';

/** The use of a pool in a period. */
export interface SeatUse {
  /** The highest number of seats in use at one time. */
  readonly peak: number;
  /** When the peak was first reached, UTC; null without use. */
  readonly peakAt: string | null;
  /** How long no licensed seat was free, ms. */
  readonly fullMs: number;
  /** Seats multiplied by the time for which they were held. */
  readonly seatMs: number;
}

/** The use of a feature by a user. */
export interface HolderUse {
  readonly feature: string;
  readonly user: string;
  /** The number of hosts. */
  readonly hosts: number;
  /** Checkouts and borrows in the period. */
  readonly grants: number;
  /** The user's share of the pool's `seatMs`. */
  readonly seatMs: number;
  /** The duration of the longest grant. */
  readonly longestMs: number;
}

/** Denials of a feature with one code. */
export interface DenialTotal {
  readonly feature: string;
  readonly code: string;
  readonly times: number;
  /** Most frequent first. */
  readonly users: readonly { readonly user: string; readonly times: number }[];
}

/** The consumed units of a metered feature. */
export interface UnitsUsed {
  readonly feature: string;
  readonly version: string;
  readonly used: number;
  /** `from`: the start of the period, UTC. */
  readonly periods: readonly { readonly from: string; readonly used: number }[];
  /** Sorted by use. */
  readonly users: readonly { readonly user: string; readonly used: number }[];
}

/** A summary of a usage record, as `lic report --json` prints it. */
export interface UsageSummary {
  /** The part of the selected period that has records, UTC; null without records. */
  readonly from: string | null;
  readonly to: string | null;
  /**
   * The incidents, whatever features are selected. Incidents before the selected period count too, since their cause
   * may persist.
   */
  readonly incidents: readonly Incidents[];
  readonly pools: readonly (SeatUse & {
    readonly feature: string;
    readonly version: string;
    /** The licensed seats at the end of the period; null if uncounted. */
    readonly seats: number | null;
    /** `from`: the start of the period. Periods without use are left out. */
    readonly periods: readonly (SeatUse & { readonly from: string })[];
  })[];
  /** For metered features. */
  readonly units: readonly UnitsUsed[];
  readonly denials: readonly DenialTotal[];
  /** The ten longest waits. */
  readonly waits: readonly Wait[];
  readonly users: readonly HolderUse[];
  /** The kinds of names that exceed their limit. Further names count as one, named `(others)`. */
  readonly folded?: Usage['folded'];
}

export interface SummaryOptions extends RecordSelection {
  /** The calendar period, in UTC, by which use is broken down. */
  readonly per: Period;
}

/** Summarizes a usage record in one pass. Its memory grows with features and time, and up to a limit with names. */
export class UsageReport {
  readonly #options: SummaryOptions;
  readonly #tracker: Tracker;
  readonly #records = new HeldBack((record) => this.#tracker.take(record));

  constructor(options: SummaryOptions) {
    this.#options = options;
    const { span, features } = options;
    this.#tracker = new Tracker({
      span,
      totals: new Totals(span.fromMs, new Names({ features: features && [...features] })),
    });
  }

  /** Adds the next record. Records before the selected period count too, since their seats may be held in it. */
  take(record: UnchainedRecord): void {
    this.#records.take(record, undefined);
  }

  /**
   * Finishes the summary, up to the end of the selected period. Call it once, after the last record.
   *
   * @param nowMs The time up to which the record is known to be complete, in UTC milliseconds. Default: the time of the
   * last record.
   * @throws `USAGE_RECORD_UNREADABLE` if a reset of license time has undone over 100 000 records. `directoryReader` has no
   * such limit.
   */
  end(nowMs = 0): UsageSummary {
    this.#records.end();
    const { span, features, per } = this.#options;
    const options = { per, features: features && [...features], detail: 'used' } as const;
    return usageSummaryOf(figuresOf(this.#tracker.end(nowMs), span, options));
  }
}

/** Puts the result of `usageSummary`, with `detail`, into the form of {@link UsageReport}. */
export function usageSummaryOf(usage: Omit<Usage, 'skipped'>): UsageSummary {
  const { from, to, incidents = [], features, waits } = usage;
  const zone = new Zone(usage.zone);
  const starts = new Map<string, string>();
  const startOf = (period: string) => entryOf(starts, period, () => new Date(zone.startMs(period)).toISOString());
  const metered = new Map(features.filter((use) => use.units).map((use) => [poolKey(use), use]));
  const pools = usage.pools.map(({ feature, version, seats, periods = [], ...use }) => ({
    ...{ feature, version, seats, ...seatUseOf(use) },
    periods: periods.filter(({ peak }) => peak > 0).map((one) => ({ from: startOf(one.period), ...seatUseOf(one) })),
  }));
  const units = usage.units.map(({ feature, version, used, byUser = [] }) => {
    const { periods = [] } = metered.get(poolKey({ feature, version })) ?? {};
    const spent = periods
      .filter((one) => one.units !== 0)
      .map((one) => ({ from: startOf(one.period), used: one.units }));
    return { feature, version, used, periods: spent, users: byUser };
  });
  return {
    from,
    to,
    incidents: incidents.map(({ text, ...incident }) => ({ ...incident, ...(text !== undefined && { text }) })),
    pools: pools.sort((a, b) => a.feature.localeCompare(b.feature) || a.version.localeCompare(b.version)),
    units,
    denials: usage.denials.map(({ feature, code, times, byUser = [] }) => ({ feature, code, times, users: byUser })),
    waits,
    ...(usage.folded && { folded: usage.folded }),
    users: usage.users
      .filter(({ grants, seatMs }) => grants > 0 || seatMs > 0)
      .map(({ feature, user, hosts, grants, seatMs, longestMs }) => ({
        feature,
        user,
        hosts,
        grants,
        seatMs,
        longestMs,
      })),
  };
}

const seatUseOf = ({ peak, peakAt, fullMs, seatMs }: SeatUse): SeatUse => ({ peak, peakAt, fullMs, seatMs });
