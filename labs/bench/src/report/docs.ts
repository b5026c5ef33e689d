import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { inRepository } from '@lic/support/repository';
import { charts } from './charts.ts';
import { withHeadlines } from './headlines.ts';
import { withTables } from './page.ts';
import type { Run } from './run.ts';
import { costsOf, withSizing } from './sizing.ts';

const page = 'docs/internals/benchmarks.md';
const sizing = 'docs/run/sizing.md';
const directory = 'docs/internals/benchmarks';
const results = `${directory}/results.json`;

const read = (path: string): string => readFileSync(inRepository(path), 'utf8');

/** Stores a run beside the page: one row on each line, with four significant digits. */
export function saveRun({ plan, origins, rows }: Run): void {
  const round = (_: string, value: unknown): unknown =>
    typeof value === 'number' && !Number.isInteger(value) ? Number(value.toPrecision(4)) : value;
  const list = (items: readonly object[]): string =>
    `[\n${items.map((item) => JSON.stringify(item, round)).join(',\n')}\n]`;
  mkdirSync(inRepository(directory), { recursive: true });
  writeFileSync(inRepository(results), `{"plan":"${plan}","origins":${list(origins)},"rows":${list(rows)}}\n`);
}

export function storedRun(): Run {
  return JSON.parse(read(results)) as Run;
}

/** The files that show a run, by their path in the repository. A trial run changes only the benchmarks' page. */
export function renderedFiles(run: Run): Readonly<Record<string, string>> {
  return {
    [page]: withTables(read(page), run),
    ...Object.fromEntries(Object.entries(charts(run)).map(([name, svg]) => [`${directory}/${name}.svg`, svg])),
    ...(run.plan !== 'tiny' && {
      'README.md': withHeadlines(read('README.md'), run),
      [sizing]: withSizing(read(sizing), costsOf(run)),
    }),
  };
}

/** Writes the tables, the charts and the headline figures from the stored run. */
export function renderDocs(): void {
  for (const [path, text] of Object.entries(renderedFiles(storedRun()))) writeFileSync(inRepository(path), text);
}
