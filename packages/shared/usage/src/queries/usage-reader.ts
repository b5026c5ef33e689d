import type { PriceList } from '@lic/core';
import type { Query } from '@lic/protocol';
import type { ActPage, Estimate, History, TablePage, Usage, UsageCurve, UserHistory } from '@lic/protocol/api';
import type { FigureOptions } from '../figures/usage-figures.ts';
import type { StatementFigures, StatementQuery } from '../statement/statement-figures.ts';
import type { InForce } from '../tracking/tracker-state.ts';

/** What a server adds to each query. */
export interface RecordContext {
  readonly inForce?: InForce | undefined;
}

/** The parameters of `GET /api/v1/usage`, and the time up to which the record is known to be complete. */
export type SummaryQuery = Omit<Query<'usageSummary'>, 'verb'> &
  Pick<FigureOptions, 'onModel' | 'relatedTo'> &
  RecordContext & {
    readonly nowMs: number;
    /** Returns all rows. Otherwise a large summary is split into pages. */
    readonly isWhole?: boolean;
    /** The active prices. By default they are those of the record's newest policy. Earlier prices come from the record. */
    readonly prices?: PriceList | undefined;
    /** The text of the newest policy, if there is no `inForce`. Without both, one in the newest file may be missed. */
    readonly policy?: string | undefined;
  };
/** The parameters of the query `usageTable`, and what {@link SummaryQuery} adds. */
export type TableQuery = Omit<Query<'usageTable'>, 'verb'> &
  Pick<SummaryQuery, 'nowMs' | 'prices' | 'policy' | 'inForce'>;
/** The parameters of `GET /api/v1/usage/estimate`, and `nowMs` as in {@link SummaryQuery}. */
export type EstimateQuery = Omit<Query<'usageEstimate'>, 'verb'> & RecordContext & { readonly nowMs: number };
/** The parameters of `GET /api/v1/usage/curve`, and `nowMs` as in {@link SummaryQuery}. */
export type CurveQuery = Omit<Query<'usageCurve'>, 'verb'> & RecordContext & { readonly nowMs: number };
/** The parameters of `GET /api/v1/usage/user`, and `nowMs` as in {@link SummaryQuery}. */
export type UserQuery = Omit<Query<'userHistory'>, 'verb'> & RecordContext & { readonly nowMs: number };

/** Selects the users of a record. */
export interface UsersQuery extends RecordContext {
  /** Those of the files that have records from this time on. */
  readonly fromMs: number;
  /** Only names that contain one of these words, which are in lower case. */
  readonly words?: readonly string[] | undefined;
}

/** The names in a record, from its newest file backwards. */
export interface RecordedUsers {
  readonly names: readonly string[];
  /** Earlier files have more names than an answer may have. */
  readonly isCut: boolean;
}

/**
 * Answers queries from a server's usage record. A query may take seconds, so it should not run in the server's event
 * loop. Times are UTC milliseconds.
 */
export interface UsageReader {
  summary(query: SummaryQuery): Promise<Usage>;
  curve?(query: CurveQuery): Promise<UsageCurve>;
  userHistory?(query: UserQuery): Promise<UserHistory>;
  /** Who has used a feature, or has asked for one. */
  users?(query: UsersQuery): Promise<RecordedUsers>;
  table?(query: TableQuery): Promise<TablePage>;
  /** Begins an estimate, or joins the same one. Resolves soon, if necessary with the progress alone. */
  estimate?(query: EstimateQuery): Promise<Estimate>;
  /** The peak of each step from `fromMs` to `nowMs`, for the pools that were used in that time. */
  history(
    steps: RecordContext & {
      readonly fromMs: number;
      readonly stepMs: number;
      readonly nowMs: number;
    },
  ): Promise<History['pools']>;
  /** The newest administrative actions, in record order. */
  acts(wanted: RecordContext & { readonly countMax: number }): Promise<ActPage['rows']>;
  /** Sums up the finished files ahead of queries, and deletes the summaries of files that are gone. */
  prepare?(context: RecordContext): Promise<void>;
  /** The figures of a month's statement. Without this method, the server signs no statements. */
  statement?(query: StatementQuery): Promise<StatementFigures>;
}
