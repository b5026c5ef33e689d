import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { SummaryTable } from '@lic/protocol';
import type { TablePage, Usage } from '@lic/protocol/api';
import { filterFeatures } from '@lic/protocol/internal/api';
import { type Condition, summaryColumns, summaryLines } from '../csv/summary-csv.ts';
import type { SummaryQuery, TableQuery } from './usage-reader.ts';

/** A page passes through the server's event loop, so it must stay small. It ends with the line that reaches this. */
export const pageCharsMax = 256 * 1024;
/** Tables that are kept for their next pages. Any other is computed again. */
const keptMax = 2;

interface Table {
  readonly lines: readonly string[];
  readonly bytes: number;
  /** The end of its period and a hash of its text. */
  readonly id: string;
}

/**
 * Cuts whole tables of a summary into pages of CSV. All pages belong to the same state of the record: a reader that did
 * not make the first page computes the table up to the same time, and refuses if the result differs.
 */
export class TablePages {
  readonly #summary: (query: SummaryQuery) => Promise<Usage>;
  readonly #kept = new Map<string, Table>();

  constructor(summary: (query: SummaryQuery) => Promise<Usage>) {
    this.#summary = summary;
  }

  /** Rejects with `USAGE_RECORD_UNREADABLE` if the page can't be one of a whole table. */
  async page({ after, ...query }: TableQuery): Promise<TablePage> {
    const [toMs, hash, first = 0] = after?.split('-') ?? [];
    const table = after === undefined ? await this.#table(query) : await this.#again(query, Number(toMs), hash);
    const { lines, bytes, id } = table;
    let end = Number(first);
    for (let chars = 0; end < lines.length && chars < pageCharsMax; end++) chars += lines[end]!.length;
    const page = { csv: lines.slice(Number(first), end).join(''), rows: lines.length - 1, bytes };
    this.#kept.delete(id);
    if (end >= lines.length) return page;
    this.#kept.set(id, table);
    for (const oldest of [...this.#kept.keys()].slice(0, -keptMax)) this.#kept.delete(oldest);
    return { ...page, next: `${id}-${end}` };
  }

  async #again(query: TableQuery, toMs: number, hash = ''): Promise<Table> {
    const id = `${toMs}-${hash}`;
    const table =
      this.#kept.get(id) ?? (await this.#table({ ...query, to: new Date(toMs).toISOString(), nowMs: toMs }));
    if (table.id === id) return table;
    throw new LicError('USAGE_RECORD_UNREADABLE', 'The usage data changed during the export. Start the export again.');
  }

  async #table({ table, q, advised, where, ...query }: TableQuery): Promise<Table> {
    if (table === 'heat' && query.feature === undefined)
      throw new LicError('BAD_MESSAGE', 'The table "heat" requires exactly one "feature".', {
        details: { path: 'feature' },
      });
    if (table !== 'features' && (q ?? advised) !== undefined)
      throw new LicError('BAD_MESSAGE', 'Only the table "features" can be filtered by "q" or "advised".');
    const conditions = (where ?? []).map((text) => conditionOf(text, table));
    const usage = await this.#summary({ ...query, isWhole: true, ...(table === 'periods' && { detail: 'all' }) });
    if (usage.cut)
      throw new LicError(
        'USAGE_RECORD_UNREADABLE',
        'This server does not support exporting all rows of a usage table.',
      );
    if (table.endsWith('Costs') && usage.costs === undefined)
      throw new LicError(
        'BAD_MESSAGE',
        `The table "${table}" requires prices in the policy, and can't be filtered by "user" or "group".`,
      );
    const lines = summaryLines(
      { ...usage, features: filterFeatures(usage.features, { q, advised }) },
      table,
      conditions,
    );
    const text = lines.join('');
    const id = `${Date.parse(usage.to ?? '')}-${sha256Hex(text).slice(0, 16)}`;
    return { lines, bytes: new TextEncoder().encode(text).length, id };
  }
}

function conditionOf(text: string, table: SummaryTable): Condition {
  const column = text.slice(0, text.indexOf('='));
  const columns = summaryColumns(table);
  if (columns.includes(column)) return { column, value: text.slice(column.length + 1) };
  const message = `The table "${table}" has no column "${column}". Its columns are ${columns.join(', ')}.`;
  throw new LicError('BAD_MESSAGE', message, { details: { path: 'where' } });
}
