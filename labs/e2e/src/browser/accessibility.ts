import { AxeBuilder } from '@axe-core/playwright';
import type { Page } from 'playwright-core';

/** What axe finds with all its default rules: a line for each rule and each element that violates it. */
export async function accessibilityViolations(page: Page): Promise<string[]> {
  // The builder would send and compile a megabyte of script for each scan, so a page that has axe gets an empty one.
  const hasAxe = await page.evaluate(() => 'axe' in globalThis);
  const { violations } = await new AxeBuilder(hasAxe ? { page, axeSource: ';' } : { page })
    // Otherwise axe also describes each element that passes a rule.
    .options({ resultTypes: ['violations'] })
    // Otherwise it opens another page, which only frames of other origins need.
    .setLegacyMode()
    .analyze();
  return violations.flatMap(({ id, nodes }) => nodes.map(({ html }) => `${id}: ${html}`));
}
