import { sha256Hex } from '@lic/core';
import { LicError } from '@lic/interfaces';
import type { SummaryTable } from '@lic/protocol';
import type { TablePage, Usage } from '@lic/protocol/api';
import { filterFeatures } from '@lic/protocol/internal/api';
import { type Condition, summaryColumns, summaryLines } from '../csv/summary-csv.ts';
import { KeptResults, type PagedResult, pagedIdOf } from './kept-results.ts';
import type { SummaryQuery, TableQuery } from './usage-reader.ts';

/** A page passes through the server's event loop, so it must stay small. It ends with the line that reaches this. */
export const pageCharsMax = 256 * 1024;

interface Table extends PagedResult {
  readonly lines: readonly string[];
  /** What each page says about the whole table. */
  readonly facts: Omit<TablePage, 'csv' | 'next'>;
}

/** Cuts whole tables of a summary into pages of CSV, which all belong to the same state of the record. */
export class TablePages {
  readonly #summary: (query: SummaryQuery) => Promise<Usage>;
  readonly #kept = new KeptResults<Table>();

  constructor(summary: (query: SummaryQuery) => Promise<Usage>) {
    this.#summary = summary;
  }

  /** Rejects with `USAGE_RECORD_UNREADABLE` if the page can't be one of a whole table. */
  async page({ after, ...query }: TableQuery): Promise<TablePage> {
    const { result, position } = await this.#kept.find(after, (end) => this.#table({ ...query, ...end }));
    const { lines, facts } = result;
    let end = position;
    for (let chars = 0; end < lines.length && chars < pageCharsMax; end++) chars += lines[end]!.length;
    const page = { csv: lines.slice(position, end).join(''), ...facts };
    if (end < lines.length) return { ...page, next: this.#kept.keep(result, end) };
    this.#kept.forget(result);
    return page;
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
    const facts = {
      rows: lines.length - 1,
      bytes: new TextEncoder().encode(text).length,
      ...(usage.folded && { folded: usage.folded }),
      ...(table === 'periods' && usage.omitsIdlePeriods && { omitsIdlePeriods: usage.omitsIdlePeriods }),
    };
    return { lines, facts, id: pagedIdOf(usage.to, sha256Hex(text)) };
  }
}

function conditionOf(text: string, table: SummaryTable): Condition {
  const column = text.slice(0, text.indexOf('='));
  const columns = summaryColumns(table);
  if (columns.includes(column)) return { column, value: text.slice(column.length + 1) };
  const message = `The table "${table}" has no column "${column}". Its columns are ${columns.join(', ')}.`;
  throw new LicError('BAD_MESSAGE', message, { details: { path: 'where' } });
}
