import { plain, print, style } from '../output/print.ts';
import { momentText } from '../output/readable.ts';
import type { UnchainedRecord } from './mask.ts';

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

/** Counts incidents by code, so that many of one kind hide none of another. */
export class IncidentCount {
  readonly #byCode = new Map<string, Incidents>();

  get all(): readonly Incidents[] {
    return [...this.#byCode.values()];
  }

  take(line: UnchainedRecord | undefined): void {
    if (line?.kind !== 'incident') return;
    const { code, at, n, text } = line;
    const { times = 0, first = at } = this.#byCode.get(code) ?? {};
    // A masked or damaged record may have none.
    const shown = typeof text === 'string' ? { text } : {};
    this.#byCode.set(code, { code, times: times + 1, first, last: at, record: n, ...shown });
  }
}

/** Prints incidents, followed by an empty line; nothing if there are none. */
export function showIncidents(all: readonly Incidents[]): void {
  if (all.length === 0) return;
  const total = all.reduce((sum, { times }) => sum + times, 0);
  print(style('red', `The servers have recorded ${total === 1 ? 'an incident' : `${total} incidents`}:`));
  for (const { code, times, first, last, record, text } of all) {
    const more = times === 1 ? '' : `, the last of ${times} since ${momentText(first)}`;
    print(plain(`  ${code} at ${momentText(last)}, record ${record}${more}`));
    if (text !== undefined) print(plain(`    ${text}`));
  }
  print('');
}
