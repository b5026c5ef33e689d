import { readFileSync } from 'node:fs';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { withSizing } from './sizing.ts';

const page = readFileSync(inRepository('docs/run/sizing.md'), 'utf8');

/** The rows of the table that begins with this heading, as numbers. */
function rowsBelow(heading: string): readonly (readonly number[])[] {
  const [, table = ''] = page.split(`| ${heading} |`);
  const [lines = ''] = table.split('\n\n');
  return lines
    .split('\n')
    .slice(2)
    .map((line) => [...line.matchAll(/\| ([\d.,]+)/g)].map(([, value = '']) => Number(value.replaceAll(',', ''))));
}

it('computes the examples with the formulas of the page', () => {
  const costs = { server: 100, idle: 20, client: 50, heartbeat: 0.02, command: 0.4, log: 1, usage: 250, snapshot: 1 };
  expect(withSizing(page, costs)).toContain('| 1,500 | 1,200 | 1,000 | 45 % | 175 MB | 7,200 MB |');
  expect(withSizing(page, costs), 'limited by memory').toContain('| 320 | 938 | 313 |');
  expect(withSizing(page, { ...costs, idle: 40 }), 'limited by CPU').toContain('| 200 | 1,500 | 500 |');
});

it('docs/run/sizing.md says how many seats splitting costs', () => {
  const rows = rowsBelow('People | triads');
  expect(rows.length).toBeGreaterThan(1);
  for (const [people = 0, triads = 1, each, together] of rows) {
    const atEach = people / triads;
    const seats = Math.ceil(atEach / 5 + 3 * Math.sqrt(atEach * 0.16));
    expect([each, together]).toEqual([seats, seats * triads]);
  }
});
