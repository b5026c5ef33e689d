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
  readonly plan: PlanName;
  readonly rows: readonly Result[];
}

/** Replaces the kills and freezes of a run with those of a later one. */
export function withFailoversOf(run: Run, later: Run): Run {
  const others = run.rows.filter(({ what }) => !/^(kill -9|silent cut) → /.test(what));
  return { ...run, failoverCommit: later.commit, rows: [...others, ...later.rows] };
}

/** Replaces the figures of the parts `ledger`, `activations` and `hosting` in a run with those that a later one has. */
export function withPartsOf(run: Run, later: Run, parts: readonly string[]): Run {
  const keyOf = (row: Result): string => `${row.of} ${subject(row)}`;
  const replaced = new Set(later.rows.map(keyOf));
  return {
    ...run,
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

/** A row's median with its unit. */
export function figure(run: Run, query: RowQuery): string {
  const { median, unit } = rowOf(run, query);
  return `${shownNumber(median)} ${unit}`.trimEnd();
}
