import { useLayoutEffect, useRef } from 'preact/hooks';

const pageRows = 10;

const moves: Readonly<Record<string, (index: number, total: number) => number>> = {
  ArrowDown: (index) => index + 1,
  ArrowUp: (index) => index - 1,
  PageDown: (index) => index + pageRows,
  PageUp: (index) => index - pageRows,
  Home: () => 0,
  End: (_index, total) => total - 1,
};

const rowAround = (target: EventTarget | null) =>
  target instanceof Element ? target.closest<HTMLElement>('tr[data-index]') : null;

interface RowKeys {
  readonly scroller: HTMLElement | null;
  readonly total: number;
  /** Given for a table that renders only its visible rows. */
  readonly reveal?: (index: number) => void;
}

/**
 * Moves the focus between rows by keyboard; Enter follows a row's first link. In a long table, Tab visits only the
 * focused row, or it would take thousands of steps to get past the table.
 */
export function useRowKeys({ scroller, total, reveal }: RowKeys): void {
  /** The row that gets the focus once it has been rendered and loaded. */
  const wanted = useRef<number | undefined>(undefined);

  useLayoutEffect(() => {
    const table = scroller?.querySelector('table');
    if (!scroller || !table) return;
    table.tabIndex = 0;
    const update = () => {
      const row = scroller.querySelector<HTMLElement>(`tr[data-index="${wanted.current}"]:not(.missing)`);
      if (row !== null) {
        wanted.current = undefined;
        row.focus();
      }
      const focused = rowAround(document.activeElement);
      for (const control of scroller.querySelectorAll<HTMLElement>('tbody :is(a, button, summary)'))
        control.tabIndex = reveal === undefined || rowAround(control) === focused ? 0 : -1;
    };
    const onKey = (event: KeyboardEvent) => {
      if (event.altKey || event.ctrlKey || event.metaKey) return;
      if (event.target instanceof Element && event.target.matches('input, select, textarea')) return;
      const row = rowAround(event.target);
      if (event.key === 'Enter' && event.target === row) row?.querySelector('a')?.click();
      const move = moves[event.key];
      if (move === undefined) return;
      event.preventDefault();
      const from = wanted.current ?? (row ? Number(row.dataset['index']) : firstVisibleIn(scroller) - 1);
      wanted.current = Math.max(0, Math.min(total - 1, move(from, total)));
      // The focused row may leave the document before the wanted one arrives.
      table.focus({ preventScroll: true });
      reveal?.(wanted.current);
      update();
    };
    const listening = new AbortController();
    scroller.addEventListener('keydown', onKey, listening);
    scroller.addEventListener('focusin', update, listening);
    if (!scroller.contains(document.activeElement)) wanted.current = undefined;
    update();
    return () => listening.abort();
  });
}

function firstVisibleIn(scroller: HTMLElement): number {
  const rows = [...scroller.querySelectorAll<HTMLElement>('tr[data-index]')];
  return Number(rows.find((row) => row.offsetTop >= scroller.scrollTop)?.dataset['index'] ?? 0);
}
