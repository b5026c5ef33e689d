import { readFileSync } from 'node:fs';
import { spread } from '@lic/support/quantiles';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { tunings } from '../failover/networks.ts';
import { freezeName } from '../failover/report.ts';
import { hostingFailoverFigures } from '../hosting/failover.ts';
import { slowestCheckout } from '../peak-load/failover.ts';
import { renderedFiles, storedRun } from './docs.ts';
import { withHeadlines } from './headlines.ts';
import { withTables } from './page.ts';
import { rowsOf, withFailoversOf, withPartsOf } from './run.ts';

const read = (path: string): string => readFileSync(inRepository(path), 'utf8');
const [run, page, readme] = [storedRun(), read('docs/internals/benchmarks.md'), read('README.md')];
const slowest = { of: 'triad', what: slowestCheckout, clients: 2_000, transport: 'tls', unit: 's', ...spread([0.4]) };
/** The stored run with other figures. */
const other = {
  ...run,
  rows: [slowest, ...run.rows].map((row) => ({ ...row, median: row.transport === 'tls' ? 777 : 999 })),
};

it.each(Object.entries(renderedFiles(run)))('%s is as `npm run bench -- --render` writes it', (path, text) => {
  expect(read(path)).toBe(text);
});

it('replaces the tables repeatably, and leaves the rest of the page unchanged', () => {
  const written = withTables(page, other);
  expect(written).toContain('| memory for each client | ≈780 KB | ≈1,000 KBᵃ | ≈1,000 KBᵃ |');
  expect(withTables(written, run)).toBe(page);
});

it('puts the figures of TLS into README.md, and leaves the rest unchanged', () => {
  const changed = withHeadlines(readme, other)
    .split('\n')
    .filter((line) => !readme.includes(line));
  expect(changed).toEqual(Array(9).fill(expect.stringMatching(/ \| 777 \S+ \|$/)));
});

it('shows the rate and the failures of many workers', () => {
  const rate = { what: 'seats of many workers', of: 'C', unit: '/s', median: 900, min: 800, max: 950 };
  const failures = { ...rate, what: 'failed checkouts of many workers in C', of: 'triad', unit: '', median: 2 };
  expect(withTables(page, { ...run, rows: [rate, failures, ...run.rows] })).toContain('| C | 900 /s (800–950)ᵃ | 2 |');
});

it('refuses a page without markers, a README without a headline, and an incomplete run', () => {
  expect(() => withTables('# Benchmarks', run)).toThrow('lacks the markers');
  expect(() => withHeadlines('# lic', run)).toThrow('README.md has no row');
  expect(() => withTables(page, { ...run, rows: [] })).toThrow('has not measured');
});

it('replaces only the kills and freezes with those of a later run', () => {
  const kill = { what: 'kill -9 → next command', of: 'triad', unit: 'ms', median: 1, min: 1, max: 1 };
  const merged = withFailoversOf(run, { ...run, commit: 'later', rows: [kill] });
  expect(merged).toMatchObject({ commit: run.commit, failoverCommit: 'later' });
  expect(rowsOf(merged, kill)).toEqual([kill]);
  expect(rowsOf(merged, { what: 'silent cut → next command' })).toEqual([]);
  expect(rowsOf(merged, { what: 'peak load: kill -9 → all seats resumed' })).toHaveLength(1);
});

it("replaces only the ledger's figures with those of a later run", () => {
  const rate = {
    what: 'commands with the policy',
    of: 'ledger',
    grants: 100_000,
    unit: '/s',
    median: 2,
    min: 1,
    max: 3,
  };
  const merged = withPartsOf(run, { ...run, commit: 'later', rows: [rate] }, ['ledger']);
  expect(merged).toMatchObject({ commit: run.commit, ledgerCommit: 'later', serviceCommit: run.serviceCommit });
  expect(rowsOf(merged, rate)).toEqual([rate]);
  expect(merged.rows).toHaveLength(run.rows.length);
});

it('shows frozen leaders under each tuning, in place of the comparison of unequal timeouts', () => {
  const rows = tunings.flatMap((tuning) => [
    { what: freezeName(tuning), of: 'triad', unit: 'ms', median: 700, min: 600, max: 800 },
    { what: freezeName(tuning), of: 'etcd', unit: 'ms', median: 1_400, min: 1_100, max: 1_900 },
  ]);
  const written = withTables(page, withPartsOf(run, { ...run, commit: 'later', rows }, ['freezes']));
  expect(written).toContain('| each with its defaults | 700 ms (600–800) | 1,400 ms (1,100–1,900) | 0.50 |');
  expect(written).toMatch(/^\| frozen leader, loopback .* see below \| {2}\|$/m);
  expect(written).toContain('This table is from commit later,');
});

it('shows the slowest new checkout at peak load from a later run, unless it has failed', () => {
  const withRow = (row: typeof slowest): string =>
    withTables(page, withPartsOf(run, { ...run, commit: 'later', rows: [row] }, ['peak-load']));
  expect(withRow(slowest)).toMatch(/\| 2,000 \| ≈0.4 s \|.*\n\nThis table is from commit later,/);
  expect(() => withRow({ ...slowest, median: Number.POSITIVE_INFINITY })).toThrow('no finite figure');
});

it('shows the loss of a hosting process, and refuses a run in which a checkout has failed', () => {
  const { checkout, lost, allBack, ...times } = hostingFailoverFigures;
  const withTimes = (seconds: number): string => {
    const row = (of: string, what: string, median: number, unit = '') => ({
      of,
      what,
      unit,
      goal: 5,
      ...spread([median]),
    });
    const rows = [
      ...checkout.map((what) => row(what.includes('÷') ? 'triad' : 'hosting', what, 1)),
      ...Object.values(times).map((what) => row('triad', what, seconds, 's')),
      row('hosting', allBack, 75, 's'),
      row('triad', lost, 0),
    ];
    return withTables(page, withPartsOf(run, { ...run, rows }, ['hosting-failover']));
  };
  expect(withTimes(2)).toContain('| the slowest new checkout | ≈2 s | at most 5 s |');
  expect(() => withTimes(Number.POSITIVE_INFINITY)).toThrow('no finite figure');
});
