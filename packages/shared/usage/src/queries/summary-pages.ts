import { sha256Hex } from '@lic/core';
import type { Usage } from '@lic/protocol/api';
import { type Pieces, summaryLists } from '@lic/protocol/internal/api';
import { KeptResults, type PagedResult, pagedIdOf } from './kept-results.ts';
import type { SummaryQuery } from './usage-reader.ts';

/** The maximum rows of each list in the first page, which is all that most callers read. */
export const summaryRowsMax = 2_000;
/** A page is parsed and encoded in the server's event loop. It ends with the row that reaches this size as JSON. */
export const summaryCharsMax = 1_500_000;
/** Features come sooner than other rows, since the console needs them all. */
const featuresPerTurn = 3;
const featureLists: ReadonlySet<string> = new Set(['features', 'costs.features', 'costs.unpriced']);

/** Splits a summary into pages. Each has all totals, and the next rows of each list. */
export class PagedSummary {
  readonly #usage: Usage;
  readonly #lists: readonly Pieces[];
  /** For each page that is known so far, its first piece of each list. */
  readonly #starts: (readonly number[])[];

  constructor(usage: Usage) {
    this.#usage = usage;
    this.#lists = summaryLists.map((list) => list.piecesOf(usage));
    this.#starts = [this.#lists.map(() => 0)];
  }

  /** Counts from 0. */
  has(number: number): boolean {
    while (this.#starts.length <= number && this.#isUnfinished(this.#starts.at(-1))) this.#addPage();
    return number === 0 || this.#isUnfinished(this.#starts[number]);
  }

  /** A page after the last one has no rows. */
  page(number: number): Usage {
    if (!this.has(number + 1) && number === 0) return this.#usage;
    const [from = this.#starts.at(-1)!, to = from] = this.#starts.slice(number);
    const lists = this.#lists;
    const continued = lists.filter(({ all }, at) => to[at]! > from[at]! && all[from[at]!]?.isRest);
    const head = {
      ...this.#usage,
      cut: true,
      totalRows: Object.fromEntries(lists.map(({ name, rows }) => [name, rows])),
      ...(continued.length > 0 && { continued: continued.map(({ name }) => name) }),
    };
    return lists.reduce<Usage>((page, list, at) => list.into(page, from[at]!, to[at]!), head);
  }

  #isUnfinished(starts: readonly number[] | undefined): boolean {
    return starts !== undefined && this.#lists.some(({ all }, at) => starts[at]! < all.length);
  }

  /** The lists take turns, so that a long one does not crowd out the others. */
  #addPage(): void {
    const rowsMax = this.#starts.length === 1 ? summaryRowsMax : Number.POSITIVE_INFINITY;
    const starts = this.#starts.at(-1)!;
    const ends = [...starts];
    const open = new Set(this.#lists.keys());
    let chars = 0;
    while (open.size > 0)
      for (const at of open) {
        const { name, all } = this.#lists[at]!;
        for (let left = featureLists.has(name) ? featuresPerTurn : 1; left > 0 && open.has(at); left--) {
          const piece = all[ends[at]!];
          const rows = ends[at]! - starts[at]!;
          const isFull = chars >= summaryCharsMax || rows === rowsMax;
          // The rest of a row begins a page, so that no page has a row twice.
          if (piece === undefined || isFull || (piece.isRest && rows > 0)) open.delete(at);
          else {
            chars += JSON.stringify(piece.row).length;
            ends[at]!++;
          }
        }
      }
    this.#starts.push(ends);
  }
}

/** Answers `usageSummary` page by page. */
export class SummaryPages {
  readonly #whole: (query: SummaryQuery) => Promise<Usage>;
  readonly #kept = new KeptResults<PagedResult & { readonly pages: PagedSummary }>();

  /** @param whole Returns all rows. */
  constructor(whole: (query: SummaryQuery) => Promise<Usage>) {
    this.#whole = whole;
  }

  /** Rejects with `USAGE_RECORD_UNREADABLE` if the page can't belong to the same summary as the first one. */
  async page({ after, ...query }: SummaryQuery): Promise<Usage> {
    const { result, position } = await this.#kept.find(after, async (end) => {
      const pages = new PagedSummary(await this.#whole({ ...query, ...end }));
      // The first page has the totals, and the length of each list. Hashing all pages would slow down its answer.
      const first = pages.page(0);
      return { pages, id: pagedIdOf(first.to, first.cut ? sha256Hex(JSON.stringify(first)) : '') };
    });
    const page = result.pages.page(position);
    if (result.pages.has(position + 1)) return { ...page, next: this.#kept.keep(result, position + 1) };
    this.#kept.forget(result);
    return page;
  }
}
