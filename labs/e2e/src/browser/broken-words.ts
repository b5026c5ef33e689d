import type { Page } from 'playwright-core';

/** Runs in the page. A word that lies on two lines has two rectangles. */
const script = `[...document.querySelectorAll('h1, h2, th, dt, legend, nav a')].flatMap((heading) => {
  const walker = document.createTreeWalker(heading, NodeFilter.SHOW_TEXT);
  const broken = [];
  while (walker.nextNode())
    for (const { 0: word, index } of walker.currentNode.data.matchAll(/\\p{L}+/gu)) {
      const range = new Range();
      range.setStart(walker.currentNode, index);
      range.setEnd(walker.currentNode, index + word.length);
      if (range.getClientRects().length > 1) broken.push(word);
    }
  return broken;
})`;

/** The words of a page's headings that the browser has broken across lines. */
export function brokenWords(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(script);
}
