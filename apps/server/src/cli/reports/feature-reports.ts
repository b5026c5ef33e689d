import { plain, print, style, writeError } from '@lic/common/src/output/print.ts';
import { spanText } from '@lic/common/src/output/readable.ts';
import type { AdminOptions } from '@lic/common/src/remote/admin.ts';
import { usageError } from '@lic/common/src/system/usage-error.ts';
import { LicError } from '@lic/interfaces';
import type { Estimate } from '@lic/protocol/api';
import { curveCsv } from '@lic/usage';
import { Zone } from '@lic/usage/internal';
import { requireFigures } from './figure-source.ts';
import { showSection, warningText } from './report-texts.ts';
import { showCurve } from './show-curve.ts';
import { type SpanOptions, spanOf } from './span-options.ts';
import { writeCsv } from './whole-file.ts';

/** Half hours of a day, also of one on which the clocks go back. */
const terminalSteps = 50;

/** Options of `lic report curve`. */
export interface CurveOptions extends AdminOptions, SpanOptions {
  readonly steps?: number;
  readonly csv?: boolean;
  readonly out?: string;
}

/** `lic report curve FEATURE [DIRECTORY]`: prints the use, the licensed count and the queue over time. */
export async function reportCurve(feature: string, path: string | undefined, options: CurveOptions): Promise<number> {
  const { to, zone = 'UTC', json, csv, out } = options;
  const { toMs } = spanOf(options);
  if (csv === true && json === true) throw usageError('Use either --csv or --json.');
  if (csv !== true && out !== undefined) throw usageError('-o requires --csv.');
  const source = await requireFigures(path, options);
  const from = options.from ?? new Zone(zone).at(Math.min(toMs - 1, await source.endMs())).day;
  const steps = options.steps ?? (csv === true || json === true ? undefined : terminalSteps);
  const curve = await source.curve({ feature, from, to, zone, steps });
  if (curve.curves.length === 0) return refuse(`"${feature}" was not licensed in that period, or it has no records.`);
  if (json === true) print(JSON.stringify(curve));
  else if (csv === true) await writeCsv(out, async () => ({ csv: curveCsv(curve) }));
  else showCurve(curve, zone);
  return 0;
}

/** Options of `lic report estimate`. */
export interface EstimateOptions extends AdminOptions, SpanOptions {
  readonly target?: number;
  readonly more?: number;
  readonly fewer?: number;
}

/** `lic report estimate FEATURE [DIRECTORY]`: prints the waits and denials with more seats, and with fewer. */
export async function reportEstimate(
  feature: string,
  path: string | undefined,
  options: EstimateOptions,
): Promise<number> {
  const { from, to, zone, target, more, fewer, json } = options;
  spanOf(options);
  const source = await requireFigures(path, options);
  let estimate: Estimate;
  try {
    do {
      estimate = await source.estimate({ feature, from, to, zone, target, more, fewer });
      showProgress(`Replaying the record: ${Math.floor(100 * estimate.progress)}%`);
    } while (estimate.pools === undefined);
  } finally {
    showProgress('');
  }
  if (estimate.pools.length === 0)
    return refuse(`"${feature}" had no floating seats or tokens at the end of that period, so there is no estimate.`);
  if (json === true) print(JSON.stringify({ pools: estimate.pools }));
  else for (const pool of estimate.pools) showEstimate(pool);
  return 0;
}

function refuse(message: string): never {
  throw new LicError('NOT_FOUND', `${plain(message)} Run lic report to list the features.`);
}

/** Replaces the line, on a terminal only. */
function showProgress(text: string): void {
  if (process.stderr.isTTY) writeError(`\r\u001b[K${text}`);
}

function showEstimate({
  feature,
  version,
  recommended,
  outcomes,
  assumptions,
}: NonNullable<Estimate['pools']>[number]): void {
  showSection({
    title: plain(`${feature} ${version}: estimates for other seat counts`),
    head: ['COUNT>', 'CHANGE', 'AT ONCE>', 'PEOPLE SHORT>', 'DENIED>', 'WAITS>', 'WAITED', 'LONGEST'],
    rows: outcomes.map(({ seats, change, servedPercent, people, denied, waits, waitedMs, longestMs }) => [
      String(seats),
      change === 0
        ? style('bold', 'as licensed')
        : `${Math.abs(change)} ${change > 0 ? 'more' : 'fewer'}${seats === recommended ? ', as advised' : ''}`,
      `${servedPercent.toFixed(2)}%`,
      ...[people, denied, waits].map((count) => warningText(count)),
      ...[waitedMs, longestMs].map((ms) => warningText(ms, spanText(ms))),
    ]),
  });
  for (const assumption of assumptions) print(style('dim', `- ${plain(assumption)}`));
}
