import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright-core';

/** Rules for WCAG 2.5.8 and 2.5.3, which axe skips by default. */
const rules = { 'target-size': { enabled: true }, 'label-content-name-mismatch': { enabled: true } };

/** What axe finds: a line for each rule and each element that violates it. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  // The builder would send and compile a megabyte of script for each scan, so a page that has axe gets an empty one.
  const hasAxe = await page.evaluate(() => 'axe' in globalThis);
  const { violations } = await new AxeBuilder(hasAxe ? { page, axeSource: ';' } : { page })
    // Otherwise axe also describes each element that passes a rule.
    .options({ resultTypes: ['violations'], rules })
    // Otherwise it opens another page, which only frames of other origins need.
    .setLegacyMode()
    .analyze();
  return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}

/** Runs in the page, and names an element in a finding. */
const nameOf = '(element) => element.outerHTML.slice(0, 120)';

/** A canvas resolves any CSS color, and blends the translucent ones. */
const faintFieldsScript = `(() => {
  const canvas = document.createElement('canvas').getContext('2d', { willReadFrequently: true });
  const luminanceOf = (colors) => {
    for (const color of ['white', ...colors]) {
      canvas.fillStyle = color;
      canvas.fillRect(0, 0, 1, 1);
    }
    const [red, green, blue] = [...canvas.getImageData(0, 0, 1, 1).data].map((byte) =>
      byte <= 10 ? byte / 255 / 12.92 : ((byte / 255 + 0.055) / 1.055) ** 2.4);
    return 0.2126 * red + 0.7152 * green + 0.0722 * blue;
  };
  const backgroundsOf = (element) =>
    element === null ? [] : [...backgroundsOf(element.parentElement), getComputedStyle(element).backgroundColor];
  const fields = 'select, textarea, input:not([type=checkbox], [type=radio], [type=file], [type=submit], :disabled)';
  return [...document.querySelectorAll(fields)].flatMap((field) => {
    if (!field.checkVisibility({ visibilityProperty: true })) return [];
    const box = getComputedStyle(field).borderBottomWidth === '0px' ? field.parentElement : field;
    const around = backgroundsOf(box.parentElement);
    const { borderBottomWidth, borderBottomColor } = getComputedStyle(box);
    const inner = luminanceOf(borderBottomWidth === '0px' ? around : [...around, borderBottomColor]) + 0.05;
    const outer = luminanceOf(around) + 0.05;
    const contrast = Math.max(inner / outer, outer / inner);
    return contrast >= 3 ? [] : 'The border has a contrast of ' + contrast.toFixed(2) + ': ' + (${nameOf})(field);
  });
})()`;

/** The fields whose border, or their wrapper's, has a contrast below 3 (WCAG 1.4.11). axe checks only text. */
export function faintFields(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(faintFieldsScript);
}

const noFocus = 'Nothing has the focus.';

const focusFlawScript = `(() => {
  const focused = document.activeElement;
  const name = (${nameOf})(focused);
  if (focused === document.body || !focused.checkVisibility()) return '${noFocus}';
  // A script focuses a heading only to set the place where reading and Tab continue.
  if (focused.matches(':is(h1, h2, h3, main)[tabindex="-1"]')) return undefined;
  const isOnTop = ({ left, right, top, bottom }) => [0.1, 0.5, 0.9].some((across) => [0.02, 0.5, 0.98].some((down) => {
    const between = (from, to, max, share) => Math.max(from, 0) * (1 - share) + Math.min(to, max) * share;
    const point = [between(left, right, innerWidth, across), between(top, bottom, innerHeight, down)];
    return focused.contains(document.elementFromPoint(...point));
  }));
  if (![...focused.getClientRects()].some(isOnTop)) return 'The focus is hidden: ' + name;
  const hasOutline = [focused, focused.parentElement].some((one) => getComputedStyle(one).outlineStyle !== 'none');
  // A date field keeps the focus while Tab visits its calendar button, which the browser outlines.
  return hasOutline || focused.type === 'date' ? undefined : 'The focus has no outline: ' + name;
})()`;

/** After keyboard input: whether the focus is lost, hidden or without an outline (WCAG 2.4.3, 2.4.11, 2.4.7). */
export function focusFlaw(page: Page): Promise<string | undefined> {
  return page.evaluate<string | undefined>(focusFlawScript);
}

const tabStopsMax = 400;

/** Presses the key until the focus leaves the page, and returns the flaws of all stops, or a keyboard trap (2.1.2). */
export async function tabFlaws(page: Page, key: 'Tab' | 'Shift+Tab' = 'Tab'): Promise<string[]> {
  const flaws = new Set<string>();
  for (let stop = 0; stop < tabStopsMax; stop++) {
    await page.keyboard.press(key);
    const flaw = await focusFlaw(page);
    if (flaw === noFocus) return [...flaws];
    if (flaw !== undefined) flaws.add(flaw);
  }
  return [...flaws, `${key} does not leave the page.`];
}

const cutTextsScript = `[...document.querySelectorAll('main :not(textarea, input, select, .scroller)')]
  .filter((element) => element.clientWidth > 1 && element.scrollWidth > element.clientWidth + 1)
  .filter((element) => getComputedStyle(element).overflowX !== 'visible')
  .map((element) => element.textContent)`;

/** The texts that are cut short or scroll sideways (WCAG 1.4.10). Fields and tables with columns may scroll. */
export function cutTexts(page: Page): Promise<string[]> {
  return page.evaluate<string[]>(cutTextsScript);
}
