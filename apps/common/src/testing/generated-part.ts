import { readFileSync, writeFileSync } from 'node:fs';
import { expect } from 'vitest';

/**
 * Expects that a page of `docs/` has `text` between `<!-- generated: NAME -->` and `<!-- end -->`. With `LIC_GENERATE=1` it writes the text there.
 */
export function expectGenerated(path: string, name: string, text: string): void {
  const file = new URL(`../../../../docs/${path}`, import.meta.url);
  const page = readFileSync(file, 'utf8');
  const isGenerating = process.env['LIC_GENERATE'] === '1';
  const [begin, end] = [`<!-- generated: ${name} -->\n`, '\n<!-- end -->'];
  const from = page.indexOf(begin) + begin.length;
  expect(page.includes(begin), `docs/${path} has a part "${name}"`).toBe(true);
  const to = page.indexOf(end, from);
  if (isGenerating) writeFileSync(file, page.slice(0, from) + text + page.slice(to));
  else expect(page.slice(from, to), `docs/${path} is as LIC_GENERATE=1 writes it`).toBe(text);
}
