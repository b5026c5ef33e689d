import type { PlanName } from '../plans.ts';
import type { Machine } from './machine.ts';
import { type Result, shownNumber, subject } from './report.ts';

/** The run that the docs show, as docs/internals/benchmarks/results.json stores it. */
export interface Run {
  readonly machine: Machine;
  /** The key exchange group that clients and servers negotiated. */
  readonly tlsGroup: string;
  readonly commit: string;
  /** The commit of the failovers, if they were measured in a later run. */
  readonly failoverCommit?: string;
  /** The commit of the ledger's figures, if they were measured in a later run. */
  readonly ledgerCommit?: string;
  /** The commit of the vendor's service, if it was measured in a later run. */
  readonly serviceCommit?: string;
  /** The commit and the machine of hosted seats, if they were measured in a later run. */
  readonly hostingCommit?: string;
  readonly hostingMachine?: Machine;
  /** Where the parts `freezes`, `peak-load` and `hosting-failover` were measured, if that was in a later run. */
  readonly freezesOrigin?: Origin;
  readonly peakLoadOrigin?: Origin;
  readonly hostingFailoverOrigin?: Origin;
  readonly plan: PlanName;
  readonly rows: readonly Result[];
}

export type Origin = Pick<Run, 'commit' | 'machine'>;

/** Replaces the kills and freezes of a run with those of a later one. */
export function withFailoversOf(run: Run, later: Run): Run {
  const others = run.rows.filter(({ what }) => !/^(kill -9|silent cut) → /.test(what));
  return { ...run, failoverCommit: later.commit, rows: [...others, ...later.rows] };
}

/** Replaces the figures of the parts that may be measured alone with those that a later run has. */
export function withPartsOf(run: Run, later: Run, parts: readonly string[]): Run {
  const keyOf = (row: Result): string => `${row.of} ${subject(row)}`;
  const replaced = new Set(later.rows.map(keyOf));
  const origin = { commit: later.commit, machine: later.machine };
  return {
    ...run,
    ...(parts.includes('freezes') && { freezesOrigin: origin }),
    ...(parts.includes('peak-load') && { peakLoadOrigin: origin }),
    ...(parts.includes('hosting-failover') && { hostingFailoverOrigin: origin }),
    ...(parts.includes('ledger') && { ledgerCommit: later.commit }),
    ...(parts.includes('activations') && { serviceCommit: later.commit }),
    ...(parts.includes('hosting') && { hostingCommit: later.commit, hostingMachine: later.machine }),
    rows: [...run.rows.filter((row) => !replaced.has(keyOf(row))), ...later.rows],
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

/** Stands for the slowest new checkout at peak load, if the stored run lacks it. */
export const notMeasured = 'not measured';

/** A row's median with its unit. */
export function figure(run: Run, query: RowQuery): string {
  const { median, unit } = rowOf(run, query);
  return `${shownNumber(median)} ${unit}`.trimEnd();
}
