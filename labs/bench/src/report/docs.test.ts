import { readFileSync } from 'node:fs';
import { spread } from '@lic/support/quantiles';
import { inRepository } from '@lic/support/repository';
import { expect, it } from 'vitest';
import { tunings } from '../failover/networks.ts';
import { freezeName } from '../failover/report.ts';
import { hostingFailoverFigures } from '../hosting/failover.ts';
import { slowestCheckout } from '../peak-load/failover.ts';
import { renderedFiles, storedRun } from './docs.ts';
import { headlineParts, withHeadlines } from './headlines.ts';
import { withTables } from './page.ts';
import type { Result } from './report.ts';
import { type Run, runOf, withPartsOf } from './run.ts';

const read = (path: string): string => readFileSync(inRepository(path), 'utf8');
const [run, page, readme] = [storedRun(), read('docs/internals/benchmarks.md'), read('README.md')];
const slowest = { of: 'triad', what: slowestCheckout, clients: 2_000, transport: 'tls', unit: 's', ...spread([0.4]) };
/** The stored run with other figures. */
const other = {
  ...run,
  rows: run.rows.map((row) => ({ ...row, median: row.transport === 'tls' ? 777 : 999 })),
};

const storedRows = (name: string): readonly Result[] => run.rows.filter(({ part }) => part === name);

/** The stored run, after one part has been measured again on another machine. */
function remeasured(part: string, rows: readonly Result[]): Run {
  const system = { memoryGiB: 1, kernel: '9.9', fileSystem: 'xfs', etcd: '3.9', loadBefore: 0 };
  const machine = { processors: 8, model: 'Other', node: 'v99', ...system };
  return withPartsOf(run, runOf('docs', { commit: 'later', machine, tlsGroup: 'X25519' }, new Map([[part, { rows }]])));
}

it.each(Object.entries(renderedFiles(run)))('%s is as `npm run bench -- --render` writes it', (path, text) => {
  expect(read(path)).toBe(text);
});

it('replaces the tables repeatably, and leaves the rest of the page unchanged', () => {
  const written = withTables(page, other);
  expect(written).toContain('| memory for each client | ≈780 KB | ≈1,000 KBᵃ | ≈1,000 KBᵃ |');
  expect(withTables(written, run)).toBe(page);
});

it('puts the figures of TLS into README.md with two significant digits, and leaves the rest unchanged', () => {
  const changed = withHeadlines(readme, other)
    .split('\n')
    .filter((line) => !readme.includes(line));
  expect(changed).toEqual(Array(9).fill(expect.stringMatching(/ \| 780 \S+ \| [^|]+ \|$/)));
});

it('gives the range of a headline figure, and the version of Node', () => {
  const rows = run.rows.map((row) => ({ ...row, median: 5_778, min: 1_299, max: 6_461 }));
  const origins = run.origins.map((origin) => ({ ...origin, machine: { ...origin.machine, node: 'v99.1.0' } }));
  const written = withHeadlines(readme, { ...run, rows, origins });
  expect(written).toContain('| 5,800 /s | 1,300–6,500 /s |');
  expect(written).toContain(' on Node 99.1.0, ');
});

it.each(headlineParts)('refuses a README whose figures of %s are from another run', (part) => {
  expect(() => withHeadlines(readme, remeasured(part, storedRows(part)))).toThrow('must come from one run');
});

it('shows the rate and the failures of many workers', () => {
  const rate = { what: 'seats of many workers', of: 'C', unit: '/s', median: 900, min: 800, max: 950 };
  const failures = { ...rate, what: 'failed checkouts of many workers in C', of: 'triad', unit: '', median: 2 };
  const written = withTables(page, remeasured('workers', [rate, failures, ...storedRows('workers')]));
  // The letters depend on the stored figures of the other languages.
  expect(written).toMatch(/\| C \| 900 \/s \(800–950\)\S* \| 2 \|/);
});

it('refuses a page without markers, a README without a headline, and an incomplete run', () => {
  expect(() => withTables('# Benchmarks', run)).toThrow('lacks the markers');
  expect(() => withHeadlines('# lic', run)).toThrow('README.md has no row');
  expect(() => withTables(page, { ...run, rows: [] })).toThrow('has not measured');
});

const storedParts = run.origins.map(({ part }) => part);
/** The figures of `sizing` are on another page. */
const partsOfPage = storedParts.filter((part) => part !== 'sizing');

it.each(partsOfPage)('a later run of %s changes one table, and names its origin there', (part) => {
  const doubled = storedRows(part).map((row) => ({ ...row, median: 2 * row.median }));
  const merged = remeasured(part, doubled);
  expect(merged.rows).toHaveLength(run.rows.length);
  const changed = withTables(page, merged)
    .split('<!--')
    .filter((block) => !page.includes(block));
  expect(changed).toEqual([
    expect.stringContaining(' or 9.9.'),
    expect.stringContaining(`\n\`${part}\` ran at commit later, on 8 CPUs (Other) and Node v99.`),
  ]);
});

it.each(storedParts)('refuses a later run that has skipped %s, instead of showing the old figures as new', (part) => {
  expect(() => renderedFiles(remeasured(part, []))).toThrow('has not measured');
});

it('shows frozen leaders under each tuning, in place of the comparison of unequal timeouts', () => {
  const rows = tunings.flatMap((tuning) => [
    { what: freezeName(tuning), of: 'triad', unit: 'ms', median: 700, min: 600, max: 800 },
    { what: freezeName(tuning), of: 'etcd', unit: 'ms', median: 1_400, min: 1_100, max: 1_900 },
  ]);
  const written = withTables(page, remeasured('freezes', rows));
  expect(written).toContain('| each with its defaults | 700 ms (600–800) | 1,400 ms (1,100–1,900) | 0.50 |');
  expect(written).toMatch(/^\| frozen leader, loopback .* see below \| {2}\|$/m);
});

it('shows the slowest new checkout at peak load from a later run, unless it has failed', () => {
  const withRow = (row: typeof slowest): string =>
    withTables(page, remeasured('peak-load', [row, ...storedRows('peak-load')]));
  expect(withRow(slowest)).toMatch(/\| 2,000 \| ≈0.4 s \|.*\n\n`peak-load` ran at commit later,/);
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
    return withTables(page, remeasured('hosting-failover', rows));
  };
  expect(withTimes(2)).toContain('| the slowest new checkout | ≈2 s | at most 5 s |');
  expect(() => withTimes(Number.POSITIVE_INFINITY)).toThrow('no finite figure');
});
