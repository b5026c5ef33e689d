import type { ComponentChildren } from 'preact';
import { useState } from 'preact/hooks';
import { route, setParameters } from '../page/route.ts';

export type SortValue = string | number | undefined;

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => ComponentChildren;
  /** Its class in table.css. Only `prose` and `half` wrap; other cells stay on one line. */
  readonly kind?: 'name' | 'half' | 'number' | 'line' | 'prose' | 'state' | 'actions';
  /** Explains the title, as a tooltip. */
  readonly hint?: string;
  /** A CSS width. If all columns have one, they stay in place whatever rows scroll into view, and cut long texts. */
  readonly width?: string;
  /** If set, the column is shown only while a loaded row needs it. */
  readonly isNeededBy?: (row: Row) => boolean;
  /** Makes the column of a `Table` sortable. A `number` column starts with its largest value. */
  readonly sortBy?: (row: Row) => SortValue;
  /** The column's name in the URL, by default its title in lower case. It makes the column of a `ServerTable` sortable. */
  readonly sortKey?: string;
}

export interface SortOptions {
  /** The parameter of the URL that keeps the order. Without it, the order is forgotten with the table. */
  readonly sortParameter?: string;
  /** The order until the user chooses one: a column's `sortKey`, after a minus sign if it is descending. */
  readonly initialSort?: string;
}

export interface Sorting<Row> {
  /** Written like `initialSort`. */
  readonly sort: string | undefined;
  readonly column: Column<Row> | undefined;
  readonly isDescending: boolean;
  /** Sorts by the column, then reverses the order, then returns to the initial order. */
  toggle(column: Column<Row>): void;
}

function keyOf<Row>({ sortKey, sortBy, title }: Column<Row>): string | undefined {
  return sortKey ?? (sortBy && title.toLowerCase().replace(/\W+/g, '-'));
}

/** The order of a table. An order in the URL that names none of its columns is ignored. */
export function useSorting<Row>(
  columns: readonly Column<Row>[],
  { sortParameter, initialSort }: SortOptions,
): Sorting<Row> {
  const [kept, keep] = useState<string | undefined>(undefined);
  const columnOf = (sort = '') => columns.find((column) => keyOf(column) === sort.replace(/^-/, ''));
  const chosen = sortParameter === undefined ? kept : route.value.parameters[sortParameter];
  const sort = columnOf(chosen) ? chosen : initialSort;
  return {
    sort,
    column: columnOf(sort),
    isDescending: sort?.startsWith('-') === true,
    toggle(column) {
      const key = keyOf(column);
      const [first, second] = column.kind === 'number' ? [`-${key}`, key] : [key, `-${key}`];
      const next = sort === first ? second : sort === second && sort !== initialSort ? undefined : first;
      if (sortParameter === undefined) keep(next);
      else setParameters({ [sortParameter]: next });
    },
  };
}

export function ColumnHeader<Row>({
  column,
  sorting,
}: {
  readonly column: Column<Row>;
  readonly sorting: Sorting<Row>;
}) {
  const { title, kind, hint, width } = column;
  const direction = sorting.isDescending ? 'descending' : 'ascending';
  return (
    <th
      scope="col"
      class={kind}
      title={hint}
      style={{ '--width': width }}
      aria-sort={sorting.column === column ? direction : undefined}
    >
      {keyOf(column) === undefined ? (
        <span class={kind === 'actions' ? 'spoken' : undefined}>{title}</span>
      ) : (
        <button type="button" onClick={() => sorting.toggle(column)}>
          {title}
        </button>
      )}
    </th>
  );
}
