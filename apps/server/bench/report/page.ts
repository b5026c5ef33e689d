import type { Machine } from './machine.ts';
import { type Ratio, type Result, shownNumber, shownSpread, subject } from './report.ts';

/** A whole run, as `--json` writes it. */
export interface Run {
  readonly machine: Machine;
  readonly commit: string;
  readonly results: readonly Result[];
  readonly ratios: readonly Ratio[];
}

/** The markers around the generated tables in docs/benchmarks.md. The rest is written by hand. */
const marks = { begin: '<!-- measured: begin -->', end: '<!-- measured: end -->' } as const;

/** Replaces the page's tables with those of a run. Throws if the markers are missing. */
export function withMeasured(page: string, run: Run): string {
  const [begin, end] = [page.indexOf(marks.begin), page.indexOf(marks.end)];
  if (begin < 0 || end < begin) throw new Error(`the page lacks the markers ${marks.begin} and ${marks.end}`);
  return `${page.slice(0, begin)}${marks.begin}\n\n${tables(run)}\n\n${page.slice(end)}`;
}

function tables({ machine, commit, results, ratios }: Run): string {
  const facts = [
    `${machine.processors} processors (${machine.model})`,
    `${machine.memoryGiB} GiB`,
    `Linux ${machine.kernel}`,
    `file system ${machine.fileSystem}`,
    `Node ${machine.node}`,
    `etcd ${machine.etcd}`,
  ];
  return [
    `Commit ${commit}, on ${facts.join(', ')}. Load average before the run: ${shownNumber(machine.loadBefore)}.`,
    table(
      ['Goal', 'reached', 'asked for', ''],
      ratios.map((ratio) => [
        subject(ratio),
        shownSpread(ratio, ratio.unit),
        `${ratio.bound} ${shownNumber(ratio.goal)}`,
        ratio.met ? 'met' : '**missed**',
      ]),
    ),
    table(
      ['Measured', 'of', 'median (lowest – highest)'],
      results.map((result) => [subject(result), result.of, shownSpread(result, result.unit)]),
    ),
  ].join('\n\n');
}

function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]): string => `| ${cells.join(' | ')} |`;
  return [line(head), line(head.map(() => '---')), ...rows.map(line)].join('\n');
}
