import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';
import { faultKinds } from './nemesis/plan.ts';
import { parseOptions, usage } from './options.ts';

const page = readFileSync(new URL('../README.md', import.meta.url), 'utf8');

it('the README has a row for each fault', () => {
  const rows = [...page.matchAll(/^\| `(\w+)` \|/gm)].map(([, kind = '']) => kind);
  expect(rows.filter((kind) => kind !== 'history')).toEqual(faultKinds);
});

it('the README has commands that can be given, and all options', () => {
  const commands = [...page.matchAll(/^npm run fault-lab(?: -- ((?:\S+ )+\S+))? {2,}/gm)].map(([, args = '']) => args);
  expect(commands.length).toBeGreaterThan(3);
  for (const args of commands) expect(parseOptions(args.split(' ').filter(Boolean)).forMs).toBeGreaterThan(0);
  for (const [option = ''] of usage.matchAll(/^ {2}--\w+/gm)) expect(commands.join(' ')).toContain(option.trim());
});

it.each([
  [['--minutes', '0'], '--minutes is a number above 0, at most 60, not 0'],
  [['--minutes', '61'], 'at most 60, not 61'],
  [['--seed', '1.5'], '--seed is a whole number from 0 to 4294967295, not 1.5'],
  [['--only', 'kill,rain'], 'there is no fault rain'],
  [['--seeds', '1'], "Unknown option '--seeds'"],
])('the fault lab refuses %j', (args, message) => {
  expect(() => parseOptions(args)).toThrow(message);
});
