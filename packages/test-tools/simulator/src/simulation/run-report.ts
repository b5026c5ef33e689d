import type { Violation } from '../checks/violation.ts';
import type { ActionKind, FaultKind } from '../faults/fault-kinds.ts';
import type { HistoryRecord } from '../history/history-record.ts';
import type { RarePath } from '../rare-paths/rare-paths.ts';
import type { Schedule } from './schedule.ts';
import type { Trace } from './trace.ts';

/** The outcome of a run. */
export interface RunReport {
  readonly schedule: Schedule;
  /** Undefined if all checks passed. */
  readonly violation: Violation | undefined;
  /** Events of the virtual world. */
  readonly events: number;
  readonly virtualMs: number;
  readonly faults: ReadonlyMap<FaultKind, number>;
  readonly actions: ReadonlyMap<ActionKind, number>;
  readonly rarePaths: ReadonlyMap<RarePath, number>;
  /** The numbers of log entries, of terms with a leader, and of grants. */
  readonly entries: number;
  readonly terms: number;
  readonly grants: number;
  /** How often the liveness bound was checked. */
  readonly judged: number;
  readonly trace: Trace;
}

/** Options of a run. */
export interface SimulationOptions {
  /** Called at the end with the clients' history. */
  readonly onHistory?: (records: readonly HistoryRecord[]) => void;
}
