import { plain, style } from '@lic/common/src/output/print.ts';
import { spanText } from '@lic/common/src/output/readable.ts';
import type { UsageCurve } from '@lic/protocol/api';
import { countText, localTimes, showSection, warningText } from './report-texts.ts';

const barChars = 40;

/** Prints a curve with one row and one bar for each step. */
export function showCurve({ from, stepMs, curves }: UsageCurve, zone: string): void {
  const timeText = localTimes(zone);
  for (const { feature, version, kind, pool, peak, licensed, queued, denied } of curves) {
    const top = Math.max(1, ...peak, ...licensed.map((count) => count ?? 0));
    const name = plain(`${feature} ${version}${pool === undefined ? '' : ` in ${pool}`}`);
    const what = kind === 'metered' ? 'units used so far' : `peak ${kind === 'tokens' ? 'tokens' : 'seats'} in use`;
    showSection({
      title: `${name}: ${what}, in steps of ${spanText(stepMs)}`,
      head: [plain(zone), 'PEAK>', 'LICENSED>', 'QUEUE>', 'DENIED>', ''],
      rows: peak.map((used, step) => [
        timeText(Date.parse(from) + step * stepMs),
        String(used),
        countText(licensed[step] ?? null),
        warningText(queued[step] ?? 0),
        warningText(denied[step] ?? 0),
        barOf(used, licensed[step] ?? null, top),
      ]),
    });
  }
}

/** Seats in use are blocks, and free ones are dots. */
function barOf(used: number, licensed: number | null, top: number): string {
  const charsOf = (count: number) => Math.ceil((count * barChars) / top);
  const isFull = licensed !== null && used >= licensed;
  const free = isFull || licensed === null ? 0 : Math.max(1, charsOf(licensed) - charsOf(used));
  const blocks = '█'.repeat(isFull || licensed === null ? charsOf(used) : charsOf(licensed) - free);
  return style(isFull ? 'yellow' : 'cyan', blocks) + style('dim', '·'.repeat(free));
}
