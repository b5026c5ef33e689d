import { readFileSync } from 'node:fs';
import type { Machine } from '@lic/bench/report/machine';
import type { CommandBytes } from '@lic/bench/scale/disk-usage';
import type { Point } from './point.ts';

/** One line of the record that the curves are drawn from. */
export type CurvesLine =
  | { readonly kind: 'start'; readonly commit: string; readonly machine: Machine }
  /** `load`: the one-minute load average right after the measurement. */
  | ({ readonly kind: 'point'; readonly load: number } & Point)
  | ({ readonly kind: 'bytes' } & CommandBytes);

export function readCurves(path: string): readonly CurvesLine[] {
  const lines = readFileSync(path, 'utf8').split('\n');
  return lines.filter((line) => line !== '').map((line) => JSON.parse(line) as CurvesLine);
}
