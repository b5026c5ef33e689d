import { readFileSync, writeFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { type Limit, limitTable } from './limit-table.ts';

const reference = new URL('../../../../docs/reference/limits.md', import.meta.url);
const readme = new URL('../README.md', import.meta.url);
/** These groups tune the schedulers, which users don't see, so the manual leaves them out. */
const schedulerGroups = ['handshakes', 'reads', 'messages', 'lowPriority'];

const spaced = (value: number): string => value.toLocaleString('en-US').replaceAll(',', ' ');

function valueText(name: string, value: Limit[0]): string {
  if (typeof value === 'object')
    return 'burst' in value
      ? `${value.perSecond}/s, burst ${value.burst}`
      : [value.allMax, value.perKeyMax, value.busyPerKeyMax].map(spaced).join(' / ');
  if (/Share(Max)?$/.test(name)) return `${Math.round(100 * value)} %`;
  if (/(?<!Per)Ms(Max|Min)?$/.test(name)) return value < 1_000 ? `${value} ms` : `${value / 1_000} s`;
  const unit = /bytes/i.test(name) ? 'B' : /Chars/.test(name) ? ' characters' : undefined;
  if (unit === undefined) return spaced(value);
  if (value >= 2 ** 20) return `${value / 2 ** 20} Mi${unit}`;
  return value >= 2 ** 10 ? `${value / 2 ** 10} Ki${unit}` : `${value} ${unit.trim()}`;
}

function tableOf(group: string, rows: Readonly<Record<string, Limit>>): string {
  const lines = Object.entries(rows).map(
    ([name, [value, what, beyond]]) => `| \`${group}.${name}\` | ${valueText(name, value)} | ${what} | ${beyond} |`,
  );
  return ['| Name | Value | What it limits | Beyond it |', '|---|---|---|---|', ...lines].join('\n');
}

it.each(Object.entries(limitTable))('a page has the limits of %s, as LIC_GENERATE=1 writes them', (group, rows) => {
  const page = schedulerGroups.includes(group) ? readme : reference;
  const text = readFileSync(page, 'utf8');
  const part = new RegExp(`(?<=<!-- generated: ${group} -->\n).*?(?=<!-- end -->)`, 's');
  expect(text, `the page needs a part for the group "${group}"`).toMatch(part);
  const generated = text.replace(part, () => `${tableOf(group, rows)}\n`);
  if (process.env['LIC_GENERATE'] === '1') writeFileSync(page, generated);
  expect(readFileSync(page, 'utf8')).toBe(generated);
});
