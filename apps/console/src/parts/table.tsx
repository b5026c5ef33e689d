import { useCallback, useState } from 'preact/hooks';
import type { Answers, Query } from '../api/endpoint.ts';
import { type AnswerOptions, useAnswer } from '../page/use-answer.ts';
import { useSorted } from '../page/use-sorted.ts';
import { compareNames } from '../text/order.ts';
import { Loaded } from './loaded.tsx';
import { type SortOptions, type SortValue, useSorting } from './table-columns.tsx';
import { type TableLook, TableRows } from './table-rows.tsx';

export type { Column } from './table-columns.tsx';

interface TableProps<Row> extends TableLook<Row>, SortOptions {
  /** In the order that they have until the user sorts by a column. */
  readonly rows: readonly Row[];
  /** The table scrolls back to its top when this changes. */
  readonly filter?: string;
  /** Reports the rows that are in the document, for cells that load something. Needs `keyOf`. */
  readonly onShown?: (rows: readonly Row[]) => void;
}

/** A table whose rows are all loaded in the browser. Columns with `sortBy` can be sorted. */
export function Table<Row>({ rows, filter, onShown, ...table }: TableProps<Row>) {
  const sorting = useSorting(table.columns, table);
  const { column, isDescending } = sorting;
  const sortBy = column?.sortBy;
  const compare = useCallback(
    (a: Row, b: Row) => (sortBy ? compareValues(sortBy(a), sortBy(b), isDescending) : 0),
    [sortBy, isDescending],
  );
  const sorted = useSorted(rows, compare);
  return (
    <TableRows
      {...table}
      sorting={sorting}
      rows={sorted}
      offset={0}
      total={rows.length}
      filter={filter}
      onRange={onShown && ((first, end) => onShown(sorted.slice(first, end)))}
    />
  );
}

/** Rows without a value come last in both directions. */
function compareValues(a: SortValue, b: SortValue, isDescending: boolean): number {
  if (a === undefined || b === undefined) return Number(a === undefined) - Number(b === undefined);
  const order = typeof a === 'string' && typeof b === 'string' ? compareNames(a, b) : Number(a > b) - Number(a < b);
  return isDescending ? -order : order;
}

type ListPath = 'grants' | 'queue' | 'denials' | 'groups' | 'users' | 'usage/user' | 'acts';
export type RowOf<Path extends ListPath> = Answers[Path]['rows'][number];

/** Rows are loaded from one step before the first visible row, so that scrolling seldom reaches rows that are missing. */
const loaded = { stepRows: 50, rows: 200 } as const;

interface ServerTableProps<Path extends ListPath> extends TableLook<RowOf<Path>>, SortOptions, AnswerOptions {
  readonly path: Path;
  readonly query: Query;
}

/** A table that the server filters and sorts, by a column's `sortKey`. Only the rows around the visible ones are loaded. */
export function ServerTable<Path extends ListPath>({
  path,
  query,
  isLive,
  refreshMs,
  ...table
}: ServerTableProps<Path>) {
  const sorting = useSorting<RowOf<Path>>(table.columns, table);
  const asked = { ...query, sort: sorting.sort };
  const filter = JSON.stringify([path, asked]);
  const [place, setPlace] = useState({ filter, offset: 0 });
  const offset = place.filter === filter ? place.offset : 0;
  const answer = useAnswer(
    `${filter} ${offset}`,
    async (endpoint, signal) => {
      const page = await endpoint.get(path, { ...asked, offset, limit: loaded.rows }, signal);
      const { rows, total, warning }: Pick<Answers[Path], 'rows' | 'total'> & { warning?: string | undefined } = page;
      return { rows, total, offset, filter, warning };
    },
    { isLive, refreshMs },
  );
  const follow = (first: number) => {
    const wanted = Math.max(0, Math.floor(first / loaded.stepRows) - 1) * loaded.stepRows;
    if (wanted !== offset) setPlace({ filter, offset: wanted });
  };
  return (
    <Loaded answer={answer}>
      {({ warning, ...page }) => (
        <>
          <TableRows<RowOf<Path>> {...table} {...page} sorting={sorting} onRange={follow} />
          {warning !== undefined && <small>{warning}</small>}
        </>
      )}
    </Loaded>
  );
}
