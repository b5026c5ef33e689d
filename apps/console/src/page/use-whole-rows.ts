import { useLayoutEffect } from 'preact/hooks';

/** Shortens the scrolling element of a table, so that it ends at the bottom of a row. */
export function useWholeRows(scroller: HTMLElement | null, isScrolling: boolean): void {
  useLayoutEffect(() => {
    if (scroller === null) return;
    if (!isScrolling) return void scroller.style.removeProperty('height');
    fit(scroller);
    const listening = new AbortController();
    addEventListener('resize', () => fit(scroller), listening);
    return () => listening.abort();
  });
}

function fit(scroller: HTMLElement): void {
  // A change of height would move the page while the user scrolls.
  if (scroller.scrollTop > 0) return;
  const scrollbarPx = scroller.offsetHeight - scroller.clientHeight;
  const roomPx = Number.parseFloat(getComputedStyle(scroller).maxHeight) - scrollbarPx;
  const { top } = scroller.getBoundingClientRect();
  const bottomsPx = [...scroller.querySelectorAll('tbody tr')].map((row) => row.getBoundingClientRect().bottom - top);
  const firstCut = bottomsPx.findIndex((bottomPx) => bottomPx > roomPx);
  const heightPx = bottomsPx[firstCut - 1];
  scroller.style.height = heightPx === undefined ? '' : `${heightPx + scrollbarPx}px`;
}
