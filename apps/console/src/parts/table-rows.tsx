import { useEffect, useLayoutEffect, useState } from 'preact/hooks';
import { isPrinting } from '../page/printing.ts';
import { useVirtualRows } from '../page/use-virtual-rows.ts';
import { useWholeRows } from '../page/use-whole-rows.ts';
import { countText, numberText } from '../text/numbers.ts';
import { type Column, ColumnHeader, type Sorting } from './table-columns.tsx';
import { useRowKeys } from './table-keys.ts';

/** A longer table has only its visible rows in the document. */
const wholeRowsMax = 50;
const printedRowsMax = 200;

export interface TableLook<Row> {
  /** The table's name, for screen readers. */
  readonly label: string;
  /** The first column is the row header. */
  readonly columns: readonly Column<Row>[];
  /** Needed where rows have buttons or links: the focus has to stay with its row when others come and go. */
  readonly keyOf?: (row: Row) => string;
  /** Shown instead of a table without rows. */
  readonly empty: string;
  /** Further rows are behind a button. A long table scrolls instead, at about this height, or else the window's. */
  readonly limit?: number;
  /** On narrow screens, names and states are shown without the titles of their columns. */
  readonly isTerse?: boolean;
}

interface TableRowsProps<Row> extends TableLook<Row> {
  readonly sorting: Sorting<Row>;
  /** The rows that are loaded, from the row with the index `offset`. */
  readonly rows: readonly Row[];
  readonly offset: number;
  readonly total: number;
  readonly filter?: string;
  /** Reports which rows are in the document; `end` is the index after the last one. */
  readonly onRange?: (first: number, end: number) => void;
}

/** A long table scrolls below a fixed header. On narrow screens a row of more than three columns becomes a block. */
export function TableRows<Row>(props: TableRowsProps<Row>) {
  const { label, keyOf, empty, limit, sorting, rows, offset, total, filter, onRange } = props;
  const columns = props.columns.filter(({ isNeededBy }) => isNeededBy === undefined || rows.some(isNeededBy));
  const [scroller, setScroller] = useState<HTMLElement | null>(null);
  const isLong = total > wholeRowsMax;
  const virtual = useVirtualRows(scroller, isLong ? total : 0);
  const isVirtual = isLong && !isPrinting.value;
  const [isExpanded, setExpanded] = useState(false);
  const isCollapsible = !isLong && !isPrinting.value && total > (limit ?? total);
  const rowsMax = isCollapsible && !isExpanded ? limit : printedRowsMax;
  const items = isVirtual ? virtual.getVirtualItems() : [];
  const indexes = isVirtual
    ? items.map(({ index }) => index)
    : rows.slice(0, rowsMax).map((_row, index) => offset + index);
  const keyAt = (index: number) => {
    const row = rows[index - offset];
    return row === undefined || keyOf === undefined ? index : keyOf(row);
  };

  useRowKeys({
    scroller,
    total: isVirtual ? total : indexes.length,
    reveal: isVirtual ? (index) => virtual.scrollToIndex(index) : undefined,
  });
  useWholeRows(scroller, isVirtual);
  useLayoutEffect(() => scroller?.scrollTo({ top: 0 }), [filter, sorting.sort]);
  const [first = 0] = indexes;
  useEffect(() => onRange?.(first, first + indexes.length), [indexes.map(keyAt).join('\n'), first, filter]);

  if (total === 0) return <p class="muted">{empty}</p>;
  const stacks = columns.length > 3 || columns.some(({ kind }) => kind === 'prose');
  const isFixed = columns.every(({ width }) => width !== undefined);
  const abovePx = (items[0]?.start ?? 0) - virtual.options.paddingStart;
  const belowPx = virtual.getTotalSize() - (items.at(-1)?.end ?? 0);
  return (
    <>
      <div ref={setScroller} class={isLong ? 'scroller limited' : 'scroller'} style={{ '--rows': limit }}>
        <table
          class={['table', stacks && 'stacks', isFixed && 'fixed', props.isTerse && 'terse'].filter(Boolean).join(' ')}
          aria-label={label}
          aria-rowcount={total + 1}
        >
          <thead>
            <tr aria-rowindex={1}>
              {columns.map((column) => (
                <ColumnHeader key={column.title} column={column} sorting={sorting} />
              ))}
            </tr>
          </thead>
          <tbody style={isVirtual ? { '--above': `${abovePx}px`, '--below': `${belowPx}px` } : undefined}>
            {indexes.map((index) => {
              const row = rows[index - offset];
              return (
                <tr
                  key={keyAt(index)}
                  // A new function in each rendering, so that a row which has moved is measured at its new index.
                  ref={isVirtual && row !== undefined ? (element) => virtual.measureElement(element) : undefined}
                  class={row === undefined ? 'missing' : undefined}
                  data-index={index}
                  aria-rowindex={index + 2}
                  tabIndex={-1}
                >
                  {row === undefined ? <td colSpan={columns.length}>Loading…</td> : cellsOf(row, columns)}
                </tr>
              );
            })}
          </tbody>
        </table>
      </div>
      {(isLong || isCollapsible) && (
        <p class="table-foot spread">
          <small>
            {isVirtual || indexes.length === total ? '' : `${numberText(indexes.length)} of `}
            {countText(total, 'row')}
          </small>
          {isCollapsible ? (
            <button type="button" class="small" aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
              {isExpanded ? 'Show fewer' : 'Show all'}
            </button>
          ) : (
            <small class="keys">↑ ↓ to select a row, Enter to open it</small>
          )}
        </p>
      )}
    </>
  );
}

function cellsOf<Row>(row: Row, columns: readonly Column<Row>[]) {
  return columns.map(({ title, kind, cell }, column) =>
    column === 0 ? (
      <th key={title} scope="row" class={kind}>
        <div>{cell(row)}</div>
      </th>
    ) : (
      <td key={title} class={kind} data-label={title}>
        <div>{cell(row)}</div>
      </td>
    ),
  );
}
