import type { PlanName } from '../plans.ts';
import type { Machine } from './machine.ts';
import { type Report, type Result, shownNumber, subject } from './report.ts';

/** Where a part of the benchmark was measured. */
export interface Origin {
  readonly part: string;
  readonly commit: string;
  readonly machine: Machine;
  /** The key exchange group that clients and servers negotiated. */
  readonly tlsGroup: string;
}

/** The figures that the docs show, as docs/internals/benchmarks/results.json stores them. */
export interface Run {
  readonly plan: PlanName;
  readonly origins: readonly Origin[];
  readonly rows: readonly (Result & { readonly part: string })[];
}

/** Makes a run from the report of each measured part. */
export function runOf(
  plan: PlanName,
  origin: Omit<Origin, 'part'>,
  reports: ReadonlyMap<string, Pick<Report, 'rows'>>,
): Run {
  return {
    plan,
    origins: [...reports.keys()].map((part) => ({ part, ...origin })),
    rows: [...reports].flatMap(([part, { rows }]) => rows.map((row) => ({ part, ...row }))),
  };
}

/** Replaces the origin and all rows of each part that a later run has measured. */
export function withPartsOf(run: Run, later: Run): Run {
  const replaced = new Set(later.origins.map(({ part }) => part));
  const isKept = ({ part }: { readonly part: string }): boolean => !replaced.has(part);
  return {
    plan: run.plan,
    origins: [...run.origins.filter(isKept), ...later.origins],
    rows: [...run.rows.filter(isKept), ...later.rows],
  };
}

/** Selects rows. `of` defaults to the triad, and any other missing field matches every row. */
export type RowQuery = Pick<Result, 'what'> & Partial<Pick<Result, 'of' | 'transport' | 'clients' | 'grants'>>;

export function rowsOf({ rows }: Run, query: RowQuery): readonly Result[] {
  const { what, of = 'triad', transport, clients, grants } = query;
  return rows.filter(
    (row) =>
      row.what === what &&
      row.of === of &&
      (transport === undefined || row.transport === transport) &&
      (clients === undefined || row.clients === clients) &&
      (grants === undefined || row.grants === grants),
  );
}

/** Throws if the run has no such row, so that no page has a gap. */
export function rowOf(run: Run, query: RowQuery): Result {
  const [row] = rowsOf(run, query);
  if (row === undefined) throw new Error(`the run has not measured ${subject(query)}`);
  return row;
}

/** The same for a time. Throws if that is infinite, as after a failed checkout, because JSON can't store it. */
export function finiteRowOf(run: Run, query: RowQuery): Result {
  const row = rowOf(run, query);
  if (!Number.isFinite(row.median)) throw new Error(`the run has no finite figure for "${query.what}"`);
  return row;
}

/** A row's median with its unit. */
export function figure(run: Run, query: RowQuery): string {
  const { median, unit } = rowOf(run, query);
  return `${shownNumber(median)} ${unit}`.trimEnd();
}
