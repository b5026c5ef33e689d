import { quantile, spread } from '@lic/support/quantiles';
import type { Report } from '../report/report.ts';

type Side = (turn: number) => Promise<number>;
type Pair = readonly [number, number];

/** Lets two sides take turns, and returns their medians in each round. */
export async function alternate(
  [first, second]: readonly [Side, Side],
  rounds: number,
  turns: number,
): Promise<Pair[]> {
  const medians: Pair[] = [];
  for (let round = 0; round < rounds; round++) {
    const firstMs: number[] = [];
    const secondMs: number[] = [];
    for (let turn = round * turns; turn < (round + 1) * turns; turn++) {
      firstMs.push(await first(turn));
      secondMs.push(await second(turn));
    }
    medians.push([quantile(firstMs, 0.5), quantile(secondMs, 0.5)]);
  }
  return medians;
}

/** Reports both sides, and compares their ratio with its goal. `names` are those of these three figures. */
export function reportPairs(
  names: readonly [string, string, string],
  pairs: readonly Pair[],
  atMost: number,
  report: Report,
): void {
  for (const side of [0, 1] as const)
    report.add({ of: 'hosting', what: names[side], unit: 'ms', ...spread(pairs.map((pair) => pair[side])) });
  report.compare({ what: names[2] }, spread(pairs.map(([first, second]) => first / second)), { atMost });
}
