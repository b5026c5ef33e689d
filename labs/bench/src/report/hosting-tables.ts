import { hostingFailoverFigures } from '../hosting/failover.ts';
import { hostingFigures } from '../hosting/hosted-seats.ts';
import { plans } from '../plans.ts';
import { table } from './markdown.ts';
import { cell } from './noise.ts';
import { shownNumber } from './report.ts';
import { figure, finiteRowOf, type Run } from './run.ts';

/** The table of one hosting process. */
export function hosting(run: Run): string {
  const { memory, peakMemory, core, checkout, firstSeat } = hostingFigures;
  return table(head(run), [
    withGoal(run, 'memory at rest', memory),
    withoutGoal(run, 'peak memory', peakMemory),
    withGoal(run, 'share of a CPU at rest', core),
    ...comparison(run, checkout),
    ...comparison(run, firstSeat),
  ]);
}

/** The table of two hosting processes, of which one is killed. */
export function hostingFailover(run: Run): string {
  const { checkout, firstCheckout, slowestCheckout, allBack, lost } = hostingFailoverFigures;
  return table(head(run), [
    ...comparison(run, checkout),
    withGoal(run, 'from the kill to the first new checkout', firstCheckout),
    withGoal(run, 'the slowest new checkout', slowestCheckout),
    withoutGoal(run, 'from the kill until all holders are back', allBack),
    ['holders that have lost their seats', figure(run, { what: lost }), '0'],
  ]);
}

function head(run: Run): string[] {
  const { customers, awake } = plans[run.plan].hosting;
  return [`With ${shownNumber(customers)} customers, ${shownNumber(awake)} of them awake`, 'measured', 'goal'];
}

function withoutGoal(run: Run, name: string, what: string): string[] {
  return [name, cell(finiteRowOf(run, { of: 'hosting', what })), ''];
}

function withGoal(run: Run, name: string, what: string): string[] {
  const row = finiteRowOf(run, { what });
  return [name, cell(row), `at most ${shownNumber(row.goal ?? Number.NaN)} ${row.unit}`.trimEnd()];
}

function comparison(run: Run, [first, second, ratio]: readonly [string, string, string]): string[][] {
  return [withoutGoal(run, first, first), withoutGoal(run, second, second), withGoal(run, ratio, ratio)];
}
