import { useLayoutEffect } from 'preact/hooks';

/** Snapping to the first row may scroll by less than this. */
const scrolledPxMin = 16;

/** Shortens the scrolling element of a table, so that it ends at the bottom of a row. */
export function useWholeRows(scroller: HTMLElement | null, isScrolling: boolean): void {
  useLayoutEffect(() => {
    if (scroller === null) return;
    if (!isScrolling) return void scroller.style.removeProperty('height');
    padForHeader(scroller);
    // A change of height would move the page while the user scrolls.
    if (scroller.scrollTop < scrolledPxMin) fit(scroller);
    const listening = new AbortController();
    addEventListener('resize', () => padForHeader(scroller), listening);
    addEventListener('resize', () => fit(scroller), listening);
    return () => listening.abort();
  });
}

/** Rows snap to the lower edge of the header, which takes several lines on a narrow screen. */
function padForHeader(scroller: HTMLElement): void {
  scroller.style.scrollPaddingTop = `${scroller.querySelector('thead')?.offsetHeight ?? 0}px`;
}

function fit(scroller: HTMLElement): void {
  const scrollbarPx = scroller.offsetHeight - scroller.clientHeight;
  const roomPx = Number.parseFloat(getComputedStyle(scroller).maxHeight) - scrollbarPx;
  const { top } = scroller.getBoundingClientRect();
  const bottomsPx = [...scroller.querySelectorAll('tbody tr')].map((row) => row.getBoundingClientRect().bottom - top);
  const firstCut = bottomsPx.findIndex((bottomPx) => bottomPx > roomPx);
  const heightPx = bottomsPx[firstCut - 1];
  scroller.style.height = heightPx === undefined ? '' : `${heightPx + scrollbarPx}px`;
}
