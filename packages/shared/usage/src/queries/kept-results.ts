import { LicError } from '@lic/interfaces';

/** Results that are kept for their next pages. Any other is computed again. */
const keptMax = 2;

/** A result that is read in pages. */
export interface PagedResult {
  /** The end of its period and a hash of its content, joined by a hyphen. */
  readonly id: string;
}

/** Makes a query end at the time of its first page. */
export interface FixedEnd {
  readonly to: string;
  readonly nowMs: number;
}

/**
 * Keeps results between their pages. All pages belong to the same state of the record: a reader that did not make the
 * first page computes the result up to the same time, and refuses if it differs.
 */
export class KeptResults<Result extends PagedResult> {
  readonly #kept = new Map<string, Result>();

  /** The result that a page belongs to, and the page's position in it. Rejects with `USAGE_RECORD_UNREADABLE`. */
  async find(
    after: string | undefined,
    compute: (end?: FixedEnd) => Promise<Result>,
  ): Promise<{ readonly result: Result; readonly position: number }> {
    if (after === undefined) return { result: await compute(), position: 0 };
    const [toMs, hash, position] = after.split('-');
    const id = `${toMs}-${hash}`;
    const nowMs = Number(toMs);
    const result = this.#kept.get(id) ?? (await compute({ to: new Date(nowMs).toISOString(), nowMs }));
    if (result.id === id) return { result, position: Number(position) };
    throw new LicError('USAGE_RECORD_UNREADABLE', 'The usage data changed during the export. Start the export again.');
  }

  /** Keeps a result for its page at `position`, and returns the `after` of that page. */
  keep(result: Result, position: number): string {
    this.#kept.delete(result.id);
    this.#kept.set(result.id, result);
    for (const oldest of [...this.#kept.keys()].slice(0, -keptMax)) this.#kept.delete(oldest);
    return `${result.id}-${position}`;
  }

  forget({ id }: Result): void {
    this.#kept.delete(id);
  }
}

/** The {@link PagedResult.id} of a summary's period and a SHA-256 digest. */
export const pagedIdOf = (to: string | null, digest: string): string =>
  `${Date.parse(to ?? '') || 0}-${digest.slice(0, 16)}`;
