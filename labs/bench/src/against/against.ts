import { loadBuild, ownBuild } from '../build.ts';
import { choose } from '../options.ts';
import { shownNumber, subject } from '../report/report.ts';
import { alternate, type Pair } from './alternation.ts';
import { measurements } from './measurements.ts';

/** Options of {@link compareWith}. */
export interface AgainstOptions {
  readonly quick: boolean;
  /** The comma-separated parts. Default: all. */
  readonly only?: string | undefined;
}

/** Compares this build with that of another checkout. Prints the lines of each part as soon as the part ends. */
export async function compareWith(
  directory: string,
  { quick, only }: AgainstOptions,
  print: (line: string) => void,
): Promise<readonly Pair[]> {
  const chosen = choose(measurements, only);
  const other = await loadBuild(directory);
  const length = quick ? 1 : 4;
  const pairs: Pair[] = [];
  print(row('', '', 'this', 'other', '', 'this ÷ other (95 %), rounds'));
  for (const measure of chosen.values())
    for (const pair of await alternate(measure(ownBuild, length), measure(other, length))) {
      pairs.push(pair);
      const { verdict, unit, ratio, low, high, turns } = pair;
      const ratios = `${ratio.toFixed(2)} (${low.toFixed(2)} – ${high.toFixed(2)}), ${turns}`;
      print(row(verdict, subject(pair), shownNumber(pair.own), shownNumber(pair.other), unit, ratios));
    }
  return pairs;
}

/** The widths of the columns; negative for one that is aligned on the right. */
const widths = [7, 46, -8, -8, 11];

function row(...cells: readonly string[]): string {
  const pad = (cell: string, width = 0): string => (width < 0 ? cell.padStart(-width) : cell.padEnd(width));
  return cells.map((cell, at) => pad(cell, widths[at])).join(' ');
}
