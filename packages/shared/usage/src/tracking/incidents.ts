import type { UnchainedRecord } from '../records/mask.ts';

/** The incidents of one code in a usage record. */
export interface Incidents {
  readonly code: string;
  readonly times: number;
  /** License times, UTC. */
  readonly first: string;
  readonly last: string;
  /** The number of the newest record, and its text. A masked report has no text. */
  readonly record: number;
  readonly text?: string;
}

/** Counts incidents by code, so that a frequent code does not hide a rare one. */
export class IncidentCount {
  readonly #byCode = new Map<string, Incidents>();

  get all(): readonly Incidents[] {
    return [...this.#byCode.values()];
  }

  take(line: UnchainedRecord | undefined): void {
    if (line?.kind !== 'incident') return;
    const { code, at, n, text } = line;
    // A masked or damaged record may have no text.
    const shown = typeof text === 'string' ? { text } : {};
    this.add([{ code, times: 1, first: at, last: at, record: n, ...shown }]);
  }

  /** Adds the incidents of later records. */
  add(later: readonly Incidents[]): void {
    for (const incidents of later) {
      const { times = 0, first = incidents.first } = this.#byCode.get(incidents.code) ?? {};
      this.#byCode.set(incidents.code, { ...incidents, times: times + incidents.times, first });
    }
  }
}
