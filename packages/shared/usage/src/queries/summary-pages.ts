import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { Usage } from '@lic/protocol/api';
import { type Pieces, summaryLists } from '@lic/protocol/internal/api';
import { KeptResults, type PagedResult, pagedIdOf } from './kept-results.ts';
import type { SummaryQuery } from './usage-reader.ts';

/** The maximum rows of each list in the first page, which is all that most callers read. */
export const summaryRowsMax = 2_000;
/** A page is parsed and encoded in the server's event loop. It ends with the row that reaches this size as JSON. */
export const summaryCharsMax = 1_500_000;

/** Splits a summary into pages. Each has all totals, and the next rows of each list. */
export class PagedSummary {
  readonly #usage: Usage;
  readonly #lists: readonly Pieces[];
  /** For each page that is known so far, its first piece of each list. */
  readonly #starts: (readonly number[])[];

  /** @param chosen The other lists stay empty. Default: all. */
  constructor(usage: Usage, chosen?: readonly string[]) {
    const isChosen = ({ name }: { readonly name: string }): boolean => chosen?.includes(name) ?? true;
    this.#usage = summaryLists.filter((list) => !isChosen(list)).reduce((rest, list) => list.join(rest, []), usage);
    this.#lists = summaryLists.filter(isChosen).map((list) => list.piecesOf(usage));
    this.#starts = [this.#lists.map(() => 0)];
  }

  /** Whether its size ends the first page before each list has its {@link summaryRowsMax} rows. */
  get isFirstPageShort(): boolean {
    return (
      this.has(1) && this.#lists.some(({ all }, at) => this.#starts[1]![at]! < Math.min(all.length, summaryRowsMax))
    );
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
    const ends = [...this.#starts.at(-1)!];
    const open = new Set(this.#lists.keys());
    let chars = 0;
    for (let rows = 0; rows < rowsMax && open.size > 0; rows++)
      for (const at of open) {
        const piece = this.#lists[at]!.all[ends[at]!];
        // The rest of a row begins a page, so that no page has a row twice.
        if (piece === undefined || chars >= summaryCharsMax || (piece.isRest && rows > 0)) open.delete(at);
        else {
          chars += JSON.stringify(piece.row).length;
          ends[at]!++;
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

  /**
   * Rejects with `USAGE_RECORD_UNREADABLE` if the page can't belong to the same summary as the first one, and with
   * `BAD_MESSAGE` if `detail: 'all'` exceeds a page.
   */
  async page({ after, ...query }: SummaryQuery): Promise<Usage> {
    const { result, position } = await this.#kept.find(after, async (end) => {
      const pages = new PagedSummary(await this.#whole({ ...query, ...end }), query.lists);
      // Such a caller may know nothing of pages, and would take a few features for all.
      if (query.detail === 'all' && pages.isFirstPageShort)
        throw new LicError(
          'BAD_MESSAGE',
          'The summary is too large for one response. Upgrade `lic`, or add --verify. In a program, request `detail=paged`, and follow `next`.',
        );
      // The first page has the totals, and the length of each list. Hashing all pages would slow down its answer.
      const first = pages.page(0);
      return { pages, id: pagedIdOf(first.to, first.cut ? sha256Hex(JSON.stringify(first)) : '') };
    });
    const { pages } = result;
    const page = pages.page(position);
    if (pages.has(position + 1)) return { ...page, next: this.#kept.keep(result, position + 1) };
    this.#kept.forget(result);
    return page;
  }
}
